// Every configuration of Multi-Paxos has its pinned result, with both engines.
import { multiPaxos } from "../../../../models/multi-paxos/index.ts";
import { pinned } from "../../../e2e/models/multi-paxos/spaces.ts";
import { testEveryConfiguration } from "../every-configuration.ts";

testEveryConfiguration(multiPaxos, pinned);
