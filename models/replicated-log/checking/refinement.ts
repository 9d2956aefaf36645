/**
 * The replicated log implements one sequential machine (state-machine.ts). The machine executes a command as soon as
 * its slot and all earlier ones are chosen, which may be before any server knows it.
 */
import { refines, type Step, SynodError } from "synod";
import { losesVotes, type Options } from "./parameters.ts";
import { type StateMachine, stateMachine } from "./state-machine.ts";
import { requestIn } from "./values.ts";
import type { LogView } from "./view.ts";

/** The specification lists every order of the outstanding commands, so its steps grow with their factorial. */
const MOST_OUTSTANDING = 4;

/**
 * Throws SYN004 if servers may lose their disks, or if too many commands can be outstanding.
 *
 * The property misses the seeded bugs `forgets-replies` and `discards-later-votes`, which lose a cached reply or a vote
 * that no later step of their configurations needs. It also misses those that only prevent progress.
 */
export function refinesStateMachine(options: Options): Step<LogView> {
  // A lost disk can undo a decision that no leader has counted, but the machine cannot undo a command.
  if (losesVotes(options))
    throw new SynodError("badParameter", "refines-state-machine cannot be checked when servers lose their disks", {
      hint: "Set diskLosses=0.",
    });
  if (options.clients * Math.min(options.requests, options.outstanding) > MOST_OUTSTANDING)
    throw new SynodError(
      "badParameter",
      `refines-state-machine allows ${MOST_OUTSTANDING} outstanding requests in all`,
      {
        hint: "Reduce clients or outstanding.",
      },
    );
  return refines("refines-state-machine", stateMachine(options), machineOf, {
    about: "The servers and their replies behave like one sequential state machine.",
  });
}

function machineOf(view: LogView): StateMachine {
  return {
    executed: view.executionUpTo().effective.flatMap((value) => requestIn(value)?.op ?? []),
    copies: view.learners.map(({ application }) => application),
    replies: new Map(view.clients.flatMap(repliesOf)),
  };
}

/** A session renumbers its requests, so the client's own records tell which command a reply belongs to. */
function repliesOf(client: LogView["clients"][number]): [command: string, reply: string][] {
  return client.returned.map(({ seq, reply }) => {
    const request = client.submitted.map(requestIn).find((each) => each?.seq === seq);
    return [request?.op ?? `request ${seq} of ${client.name}`, reply];
  });
}
