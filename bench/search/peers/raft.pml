/*
 * Synod's Raft model (models/raft/server.ts) in Promela, for SPIN. There are three servers, two terms, one command and
 * no restarts. TIMEOUTS, from 1 to 4, limits election timeouts and heartbeats: `spin -DTIMEOUTS=3 -a raft.pml`.
 *
 * The model is tuned for SPIN. It has one process and one d_step per action, and the network is a small counter for
 * each possible message. As with `bag({ noop: "leave" })`, a message stays in the network while its delivery would
 * change nothing and send nothing, so each handler has a guard that states when it has an effect.
 *
 * Only the leader of term 1 receives a command, so a log is either empty or holds that entry, and is stored as its
 * length. This encoding cannot violate log-matching, agreement or leader-append-only. The other safety properties are
 * assertions in the actions that could violate them.
 *
 * Deliveries are grouped by sender and receiver, so that SPIN can skip disabled ones together. An assertion checks that
 * no counter overflows. TIMEOUTS=1 to 4 give 133, 8,206, 340,331 and 8,328,575 states, as in Synod.
 */
#if TIMEOUTS < 1 || TIMEOUTS > 4 || RESTARTS != 0
#error "TIMEOUTS is 1 to 4, RESTARTS 0"
#endif

#define TERMS 2

#define FOLLOWER  0
#define CANDIDATE 1
#define LEADER    2

#define NOBODY 0
#define ID(s)  (s + 1)
#define IN(s)  (1 << s)

typedef Server {
  unsigned term : 2;
  unsigned votedFor : 2; /* NOBODY or an ID */
  unsigned length : 1;   /* of the log */
  unsigned role : 2;
  unsigned commitIndex : 1;
  unsigned votes : 3;    /* a bit for each server */
  unsigned matched : 3;  /* matchIndex: a bit for each follower that has acknowledged the entry */
}

Server server[3];
byte timeouts = TIMEOUTS; /* the remaining budget */
byte committedIn;         /* the observer `committed`: the term in which the entry was committed, or 0 */

/* The network has two words for each ordered pair of servers. A message is the mask of its counter in one of them. */
int requests[6];
short replies[6];

#define LINK(from, to)     (2 * from + (to + 2 - from) % 3)
#define REQUESTS(from, to) requests[LINK(from, to)]
#define REPLIES(from, to)  replies[LINK(from, to)]
#define COUNTER(at, bits)  (((1 << bits) - 1) << at)
#define ONE(message)       (message & -message)

/* Requests. A heartbeat has no entries and prevLogIndex `prev`. ENTRY has the entry and prevLogIndex 0. */
#define REQUEST_VOTE(t, last)      COUNTER((t - 1 + last), 1)
#define HEARTBEAT(t, prev, commit) COUNTER((3 + 6 * (t - 1) + 2 * (prev + commit)), 2)
#define ENTRY(t, commit)           COUNTER((15 + 6 * (t - 1) + 3 * commit), 3)

/* Replies. VOTED is granted in term 1, and granted or refused in term 2. */
#define VOTED(t, granted)  COUNTER((t - granted), 1)
#define ACCEPTED(t)        COUNTER((3 * t), 3)
#define REJECTED(t, index) COUNTER((9 + 2 * (t - index)), 2)

inline send(word, message) {
  assert((word & message) != message); /* the counter does not overflow */
  word = word + ONE(message)
}

inline receive(word, message) {
  word = word - ONE(message)
}

/* Hidden variables are not part of the state. */
hidden int outgoing;

#define NEXT(s) ((s + 1) % 3)
#define LAST(s) ((s + 2) % 3)

inline broadcast(s) {
  send(REQUESTS(s, NEXT(s)), outgoing);
  send(REQUESTS(s, LAST(s)), outgoing)
}

/* The properties, for one server. */
#define LEADS(s, t)        (server[s].role == LEADER && server[s].term == t)
#define HAS_VOTED(v, s, t) (server[v].term > t || (server[v].term == t && server[v].votedFor == ID(s)))
#define BACKS(v, s)        HAS_VOTED(v, s, server[s].term)
#define IS_GIVEN(v, s)     (!(server[s].votes & IN(v)) || BACKS(v, s))

#define ONE_LEADER_PER_EPOCH(s)  (!LEADS(NEXT(s), server[s].term) && !LEADS(LAST(s), server[s].term))
#define LEADS_WITH_A_MAJORITY(s) (server[s].role != LEADER || BACKS(0, s) + BACKS(1, s) + BACKS(2, s) >= 2)
#define VOTES_ARE_GIVEN(s)       (IS_GIVEN(0, s) && IS_GIVEN(1, s) && IS_GIVEN(2, s))
#define LOGS_ARE_BEHIND_TERMS(s) (server[s].length <= server[s].term)
#define LEARNS_ONLY_CHOSEN(s)    (!server[s].commitIndex || committedIn)
#define COMMITTED_IS_HELD        (server[0].length + server[1].length + server[2].length >= 2)
#define LEADER_COMPLETENESS(s) \
  (server[s].role != LEADER || !committedIn || committedIn >= server[s].term || server[s].length)
#define MATCH_INDEX_IS_TRUE(s, follower) \
  (server[follower].term > server[s].term || \
   (server[follower].term == server[s].term && server[follower].length >= server[s].length))

inline join(s, t) {
  if
  :: t > server[s].term ->
       server[s].term = t; server[s].votedFor = NOBODY; server[s].role = FOLLOWER;
       server[s].votes = 0; server[s].matched = 0
  :: else
  fi
}

inline electionTimeout(s) {
  timeouts && server[s].role != LEADER && server[s].term < TERMS ->
    timeouts--;
    server[s].term++; server[s].votedFor = ID(s); server[s].role = CANDIDATE;
    server[s].votes = IN(s); server[s].matched = 0;
    outgoing = REQUEST_VOTE(server[s].term, server[s].length);
    broadcast(s)
}

inline heartbeat(s) {
  timeouts && server[s].role == LEADER ->
    timeouts--;
    outgoing = HEARTBEAT(server[s].term, server[s].length, server[s].commitIndex);
    broadcast(s)
}

inline command(s) {
  LEADS(s, 1) && !server[s].length ->
    server[s].length = 1;
    outgoing = ENTRY(1, server[s].commitIndex);
    broadcast(s)
}

#define MAY_VOTE(s, candidate, last) \
  ((server[s].votedFor == NOBODY || server[s].votedFor == ID(candidate)) && last >= server[s].length)

#define takesRequestVote(peer, s, t, last) \
  ((REQUESTS(peer, s) & REQUEST_VOTE(t, last)) && (t != server[s].term || MAY_VOTE(s, peer, last)))

inline onRequestVote(peer, s, t, last) {
  receive(REQUESTS(peer, s), REQUEST_VOTE(t, last));
  join(s, t);
  if
  :: t < server[s].term -> send(REPLIES(s, peer), VOTED(2, 0))
  :: t == server[s].term && MAY_VOTE(s, peer, last) ->
       server[s].votedFor = ID(peer);
       send(REPLIES(s, peer), VOTED(t, 1));
       assert(HAS_VOTED(peer, peer, t)); /* votes-are-given: the peer is a candidate */
       assert(VOTES_ARE_GIVEN(0) && VOTES_ARE_GIVEN(1) && VOTES_ARE_GIVEN(2));
       assert(LEADS_WITH_A_MAJORITY(0) && LEADS_WITH_A_MAJORITY(1) && LEADS_WITH_A_MAJORITY(2))
  :: else
  fi
}

#define takesVoted(peer, s, t, granted) \
  ((REPLIES(peer, s) & VOTED(t, granted)) && \
   (t > server[s].term || (granted && t == server[s].term && server[s].role == CANDIDATE)))

/* A candidate has its own vote, so one more is a majority. */
inline onVoted(peer, s, t, granted) {
  receive(REPLIES(peer, s), VOTED(t, granted));
  join(s, t);
  if
  :: server[s].role == CANDIDATE ->
       server[s].role = LEADER; server[s].votes = 0;
       assert(ONE_LEADER_PER_EPOCH(s) && LEADS_WITH_A_MAJORITY(s) && LEADER_COMPLETENESS(s))
  :: else
  fi
}

#define takesAppendEntries(peer, s, kind, t, prev, entries, commit) \
  ((REQUESTS(peer, s) & kind) && \
   (entries || t != server[s].term || server[s].role != FOLLOWER || \
    prev > server[s].length || commit > server[s].commitIndex))

/* A candidate that becomes a follower in the same term keeps its votes, as in Synod's model. */
inline onAppendEntries(peer, s, kind, t, prev, entries, commit) {
  receive(REQUESTS(peer, s), kind);
  join(s, t);
  if
  :: t < server[s].term -> send(REPLIES(s, peer), REJECTED(2, prev))
  :: else ->
       assert(server[s].role != LEADER); /* never-goes-back */
       server[s].role = FOLLOWER;
       if
       :: prev > server[s].length -> send(REPLIES(s, peer), REJECTED(t, 1))
       :: else ->
            if
            :: entries -> server[s].length = 1; send(REPLIES(s, peer), ACCEPTED(t))
            :: else
            fi;
            server[s].commitIndex = server[s].commitIndex | commit;
            assert(LOGS_ARE_BEHIND_TERMS(s) && LEARNS_ONLY_CHOSEN(s))
       fi
  fi
}

#define takesAccepted(peer, s, t) \
  ((REPLIES(peer, s) & ACCEPTED(t)) && \
   (t > server[s].term || (LEADS(s, t) && !(server[s].matched & IN(peer)))))

/* The leader and one follower are a majority. Only the leader of the entry's own term may commit it by counting. */
inline onAccepted(peer, s, t) {
  receive(REPLIES(peer, s), ACCEPTED(t));
  join(s, t);
  if
  :: server[s].role == LEADER ->
       server[s].matched = server[s].matched | IN(peer);
       assert(MATCH_INDEX_IS_TRUE(s, peer));
       if
       :: t == 1 && !server[s].commitIndex ->
            server[s].commitIndex = 1; committedIn = t;
            assert(COMMITTED_IS_HELD && LEADER_COMPLETENESS(NEXT(s)) && LEADER_COMPLETENESS(LAST(s)))
       :: else
       fi
  :: else
  fi
}

#define takesRejected(peer, s, t, index) \
  ((REPLIES(peer, s) & REJECTED(t, index)) && (t > server[s].term || (index && LEADS(s, t))))

/* After a rejection at index 1, the leader sends its whole log, which may be empty. */
inline onRejected(peer, s, t, index) {
  receive(REPLIES(peer, s), REJECTED(t, index));
  join(s, t);
  if
  :: server[s].role == LEADER ->
       outgoing = (server[s].length -> ENTRY(t, server[s].commitIndex) : HEARTBEAT(t, 0, 0));
       send(REQUESTS(s, peer), outgoing)
  :: else
  fi
}

/* Every possible message from `peer` to `s`, as the name of its handler and the arguments. */
#define EACH_APPEND_ENTRIES(use, peer, s, t) \
  use(AppendEntries, (peer, s, HEARTBEAT(t, 0, 0), t, 0, 0, 0)) \
  use(AppendEntries, (peer, s, HEARTBEAT(t, 1, 0), t, 1, 0, 0)) \
  use(AppendEntries, (peer, s, HEARTBEAT(t, 1, 1), t, 1, 0, 1)) \
  use(AppendEntries, (peer, s, ENTRY(t, 0), t, 0, 1, 0)) \
  use(AppendEntries, (peer, s, ENTRY(t, 1), t, 0, 1, 1))
#define EACH_REQUEST(use, peer, s) \
  use(RequestVote, (peer, s, 1, 0)) use(RequestVote, (peer, s, 2, 0)) use(RequestVote, (peer, s, 2, 1)) \
  EACH_APPEND_ENTRIES(use, peer, s, 1) EACH_APPEND_ENTRIES(use, peer, s, 2)
#define EACH_REPLY(use, peer, s) \
  use(Voted, (peer, s, 1, 1)) use(Voted, (peer, s, 2, 1)) use(Voted, (peer, s, 2, 0)) \
  use(Accepted, (peer, s, 1)) use(Accepted, (peer, s, 2)) \
  use(Rejected, (peer, s, 1, 1)) use(Rejected, (peer, s, 2, 1)) use(Rejected, (peer, s, 2, 0))

/*
 * SPIN tries the options of a loop one by one, and most deliveries are disabled. One guard for each word lets it skip
 * them in groups. It does not store the state inside an atomic sequence.
 */
#define OR_TAKES(handler, arguments) || takes##handler arguments
#define DELIVERY(handler, arguments) :: d_step { takes##handler arguments -> on##handler arguments }
#define GROUP(word, each, peer, s) \
  :: atomic { word && (false each(OR_TAKES, peer, s)) -> if each(DELIVERY, peer, s) fi }
#define DELIVERIES(peer, s) \
  GROUP(REQUESTS(peer, s), EACH_REQUEST, peer, s) \
  GROUP(REPLIES(peer, s), EACH_REPLY, peer, s)

#define SERVER(s, one, other) \
  :: d_step { electionTimeout(s) } \
  :: d_step { heartbeat(s) } \
  :: d_step { command(s) } \
  DELIVERIES(one, s) \
  DELIVERIES(other, s)

active proctype Raft()
{
end: /* The bounds lead to terminal states, which are not deadlocks. */
  do
  SERVER(0, 1, 2)
  SERVER(1, 0, 2)
  SERVER(2, 0, 1)
  od
}
