/** Faults in in-place runs. */
import type { CaughtByTest } from "./fault.ts";

const test = "test/e2e/simulate/in-place-runs.test.ts";

export const inPlaceFaults: readonly CaughtByTest[] = [
  {
    what: "in place, two fields of a state shared an array",
    file: "src/simulate/in-place/snapshot.ts",
    right: "snapshotOfItems([...(value as Value[])], NOTHING)",
    wrong: "snapshotOfItems(Object.isFrozen(value) ? [...value] : value, NOTHING)",
    test,
    name: "every step agrees with the walk",
  },
  {
    what: "in place, a change within an entry of a Map went unnoticed",
    file: "src/simulate/in-place/snapshot.ts",
    right: "part.live === value && isIntact(part)",
    wrong: "part.live === value",
    test,
    name: "every step agrees with the walk",
  },
  {
    what: "in place, an observer kept equal members of a Set",
    file: "src/simulate/in-place/observed.ts",
    right: "if (isStored(value, old)) return value;",
    wrong: "if (isStored(old, old)) return value;",
    test,
    name: "every step agrees with the walk",
  },
  {
    what: "in place, no budget was spent",
    file: "src/simulate/in-place/run.ts",
    right: "(this.cells[budget] as number)--",
    wrong: "(this.cells[budget] as number) -= 0",
    test,
    name: "every step agrees with the walk",
  },
  {
    what: "in place, a property was not evaluated again when a field changed",
    file: "src/simulate/in-place/run.ts",
    right: "this.monitor.noteChange(actor, field)",
    wrong: "this.monitor.noteChange(actor)",
    test,
    name: "every step agrees with the walk",
  },
  {
    what: "in place, a property was not evaluated again when a message was sent",
    file: "src/simulate/in-place/run.ts",
    right: "noteChange(component, event.message.type)",
    wrong: "noteChange(component)",
    test,
    name: "every step agrees with the walk",
  },
  {
    what: "in place, step properties saw only stuttering steps",
    file: "src/simulate/in-place/monitor.ts",
    right: "this.isStuttering = false;",
    wrong: "this.isStuttering = true;",
    test,
    name: "every step agrees with the walk",
  },
  {
    what: "in place, messages overtook each other on an ordered network",
    file: "src/simulate/in-place/delivery-policy.ts",
    right: "if (oldest === packet) return true;",
    wrong: "if (oldest) return true;",
    test,
    name: "every step agrees with the walk",
  },
  {
    what: "in place, a run that did not replay was dropped silently",
    file: "src/simulate/in-place/batches.ts",
    right: "if (this.unconfirmed.has(violated?.name)) return;",
    wrong: "if (violated) return;",
    test,
    name: "is a warning, in any shard",
  },
];
