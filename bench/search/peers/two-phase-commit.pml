/*
 * Two-phase commit in Promela, for SPIN, based on the TLA+ module TwoPhase. Each option corresponds to the action of
 * the same name. RMS is the number of resource managers (RMs), from 1 to 10: `spin -DRMS=7 -a two-phase-commit.pml`.
 *
 * The model is tuned for SPIN. It has one process, so a state has one program counter, and it stores sets as bit masks,
 * which keeps states small and assertions cheap. An RM that is not in `prepared`, `committed` or `aborted` is working.
 * The Commit and Abort messages are implied by tmState.
 */
#if RMS < 1 || RMS > 10
#error "RMS is 1 to 10"
#endif

#define INIT      0
#define COMMITTED 1
#define ABORTED   2

#define ALL   ((1 << RMS) - 1)
#define IN(i) (1 << i)

short prepared, committed, aborted; /* rmState */
short sentPrepared;                 /* msgs */
short tmPrepared;
byte tmState = INIT;

#define WORKING(i) (!((prepared | committed | aborted) & IN(i)))

/* Asserts atomic-commitment and commit-needs-every-vote, which only a change of outcome can violate. */
#define CHECK \
  assert(!(committed && aborted)); \
  assert(!committed || sentPrepared == ALL)

#define RM(i) \
  :: d_step { /* RMPrepare */ \
       WORKING(i) -> prepared = prepared | IN(i); sentPrepared = sentPrepared | IN(i) } \
  :: d_step { /* RMChooseToAbort */ \
       WORKING(i) -> aborted = aborted | IN(i); CHECK } \
  :: d_step { /* RMRcvCommitMsg */ \
       tmState == COMMITTED -> \
         committed = committed | IN(i); prepared = prepared & ~IN(i); aborted = aborted & ~IN(i); CHECK } \
  :: d_step { /* RMRcvAbortMsg */ \
       tmState == ABORTED -> \
         aborted = aborted | IN(i); prepared = prepared & ~IN(i); committed = committed & ~IN(i); CHECK } \
  :: d_step { /* TMRcvPrepared */ \
       tmState == INIT && (sentPrepared & IN(i)) -> tmPrepared = tmPrepared | IN(i) }

active proctype TwoPhase()
{
  do
  :: d_step { /* TMCommit */ tmState == INIT && tmPrepared == ALL -> tmState = COMMITTED }
  :: d_step { /* TMAbort */ tmState == INIT -> tmState = ABORTED }
  RM(0)
#if RMS > 1
  RM(1)
#endif
#if RMS > 2
  RM(2)
#endif
#if RMS > 3
  RM(3)
#endif
#if RMS > 4
  RM(4)
#endif
#if RMS > 5
  RM(5)
#endif
#if RMS > 6
  RM(6)
#endif
#if RMS > 7
  RM(7)
#endif
#if RMS > 8
  RM(8)
#endif
#if RMS > 9
  RM(9)
#endif
  od
}
