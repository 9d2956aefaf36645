/**
 * The lecture's contrast to Paxos: without epochs, two primaries decide different values. `basic-paxos/two-leaders`
 * puts basic Paxos in the same situation, with two concurrent leaders.
 */
import { type ActorState, actorSystem, always, bag, choice, defineModel, integer, over, violation } from "synod";
import { agreement, aValueIsDecided, decidesOnce } from "synod/properties";
import { backup, primary, wishOf } from "./protocol.ts";

type State = ActorState<
  { readonly primary: readonly ReturnType<typeof primary>[]; readonly backup: readonly (typeof backup)[] },
  Record<never, never>
>;

export const primaryBackup = defineModel({
  name: "primary-backup",
  about: "replicate a value to the backups without a prepare phase",
  source: "lecture: Paxos versus primary-backup",
  parameters: {
    primaries: integer({ default: 2, min: 1, max: 9, about: "number of nodes that act as the primary" }),
    backups: integer({ default: 3, min: 1, max: 9, about: "number of backups" }),
    commit: choice({
      default: "majority",
      of: ["majority", "all"],
      about: "how many backups must store a value before it is committed",
    }),
  },
  configurations: [
    {
      name: "",
      about: "Two concurrent primaries that commit on a majority. Each commits its own value.",
      expect: { violates: "agreement" },
    },
    {
      name: "all-backups",
      about: "Two primaries that wait for all backups. This does not help, because every backup obeys both primaries.",
      set: { commit: "all" },
      expect: { violates: "agreement" },
    },
    {
      name: "one-primary",
      about: "One primary, as primary-backup assumes. How to guarantee a single primary is not modelled.",
      set: { primaries: 1 },
    },
  ],
  build({ primaries, backups, commit }) {
    const enough = commit === "all" ? backups : Math.floor(backups / 2) + 1;
    return {
      system: actorSystem({
        nodes: {
          primary: Array.from({ length: primaries }, () => primary({ enough })),
          backup: Array.from({ length: backups }, () => backup),
        },
        network: bag(),
      }),
      view: viewOf,
      properties: over<State, PrimaryBackupView>(viewOf, [
        agreement,
        decidesOnce,
        aValueIsDecided,
        ...(primaries === 1 ? [committedIsStored(enough)] : []),
      ]),
    };
  },
});

/** Holds only with one primary, because a second one may overwrite the value. */
const committedIsStored = (enough: number) =>
  always<PrimaryBackupView>(
    "committed-is-stored",
    ({ learned, stored }) => {
      const lost = learned.find(({ value }) => stored.filter((each) => each === value).length < enough);
      return lost && violation(`${lost.by} has committed ${lost.value}, which too few backups have stored`);
    },
    { about: "A committed value survives the loss of the primary.", source: "lecture: Paxos versus primary-backup" },
  );

function viewOf({ nodes }: State) {
  return {
    get stored() {
      return nodes.backup.map(({ value }) => value);
    },
    get learned() {
      return nodes.primary.flatMap(({ phase }, index) =>
        phase === "committed" ? [{ by: `primary ${index}`, value: wishOf(index) }] : [],
      );
    },
    get decisions() {
      return this.learned;
    },
    chosen: [],
  };
}

/**
 * `stored` has each backup's value or null, and `learned` the values that primaries committed. `chosen` is always
 * empty.
 */
export type PrimaryBackupView = ReturnType<typeof viewOf>;
