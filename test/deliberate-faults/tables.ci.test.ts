// The tables still fit the code and the tests. The full suite applies their edits.
import { lectureFaults } from "./lecture.ts";
import { testEntries } from "./runner.ts";
import { checkerFaults, modelFaults } from "./tables.ts";

testEntries([...checkerFaults, ...modelFaults, ...lectureFaults]);
