/** Integrity: only submitted requests and no-ops are decided. */
import { always, SynodError, sameValue } from "synod";
import type { Breach, SubmittedFact } from "../state-machine/facts.ts";
import type { MachineHistory } from "../state-machine/history.ts";
import { getHistory, type ObservedMachine } from "../state-machine/observed.ts";
import type { MachineSettings } from "../state-machine/options.ts";
import { findRead } from "../state-machine/reads.ts";
import { type DecidedLog, requestList } from "../state-machine/sequential.ts";
import { formatId } from "../state-machine/text.ts";
import { type GuaranteeCheck, type GuaranteeContext, toViolation } from "./guarantee.ts";

/** Finds the first decided request that no client has submitted. A no-op holds no request, so it always passes. */
function findUnsubmittedRequest({ decided, submitted }: DecidedLog): Breach | undefined {
  const isUnsubmitted = (id: string) => !submitted.has(id);
  // This runs for nearly every fact, so it finds the lowest slot without sorting them.
  let slot = Number.POSITIVE_INFINITY;
  decided.forEach((ids, each) => {
    if (each < slot && ids.some(isUnsubmitted)) slot = each;
  });
  const id = decided.get(slot)?.find(isUnsubmitted);
  if (id === undefined) return undefined;
  const hint = submitted.size === 0 ? "; no node has recorded `submitted` so far" : "";
  return {
    message: `request ${formatId(id)} was decided in slot ${slot}, but no client has submitted it${hint}`,
    slot,
  };
}

/** Remembers a request and its command. Throws SYN006 if its id belongs to another command. */
export function observeSubmission(history: MachineHistory, fact: SubmittedFact, node: string): MachineHistory {
  const { id, command = id, readOnly = false } = fact;
  const { submitted, reads } = history;
  const isSame = sameValue(submitted.get(id), command) && readOnly === (findRead(reads, id) !== undefined);
  if (submitted.has(id) && !isSame)
    throw new SynodError("badDefinition", `${node} records submitted with the id ${id}, which another command has`, {
      hint: "Give each request an id of its own, such as the client's address and a number.",
    });
  return { ...history, submitted: new Map(submitted).set(id, command) };
}

/**
 * Remembers the client of a request, and warns if another client has used its id. The guarantees take that for a
 * retry, and so would accept that one of the two requests is never executed. Nodes of other roles may all record the
 * same request, as servers do when a model has no clients.
 */
export function observeClient(
  history: MachineHistory,
  { id, readOnly }: SubmittedFact,
  node: string,
  { settings, warnings }: GuaranteeContext,
): MachineHistory {
  // The id of a read may be used again.
  if (readOnly || settings.isClientSupplied || !/^client \d+$/.test(node)) return history;
  const first = history.clients?.get(id);
  if (first === undefined) return { ...history, clients: new Map(history.clients).set(id, node) };
  if (first !== node) warnings.add(SHARED_ID_WARNING);
  return history;
}

const SHARED_ID_WARNING =
  "two clients submit the same id, so their requests count as one; " +
  "add the client's address to each id [shared-request-id]";

/**
 * Returns whether the user's program cannot run, because a decided request has no submitted command. The checks that
 * need the program then wait, since integrity is violated anyway. Without clients, the id is the command.
 */
export function lacksCommand(log: DecidedLog, { program, hasClients }: MachineSettings): boolean {
  return program !== requestList && hasClients && findUnsubmittedRequest(log) !== undefined;
}

// ---- The property

export function defineIntegrity({ mayBeEmpty }: GuaranteeContext): GuaranteeCheck {
  const check = (state: ObservedMachine) => toViolation(findUnsubmittedRequest(getHistory(state)));
  const about = "Only submitted requests and no-ops are decided.";
  return {
    invariant: always("integrity", check, { about, mayBeEmpty }),
    findBreach: findUnsubmittedRequest,
    shows: ["submitted", "decided", "executed"],
    witness: {
      name: "a-request-is-decided",
      needs: "decided",
      isReached: ({ decided }) => [...decided.values()].some((ids) => ids.length > 0),
    },
  };
}
