// Every configuration of Multi-Paxos has its pinned result, and the engines agree on all but the largest.
import { multiPaxos } from "../../models/multi-paxos/index.ts";
import { pinned } from "../e2e/models/multi-paxos/spaces.ts";
import { testEveryConfiguration } from "../full/models/every-configuration.ts";

/** The catalogue is frozen, and the other models compare the engines on spaces of this size. */
const large = pinned.filter(({ distinct = 0 }) => distinct > 100_000).map(({ configuration }) => configuration);

testEveryConfiguration(multiPaxos, pinned, { withoutDiagrams: large });
