// One worker needs the least CPU time. test/docs/readme-excerpt.full.test.ts runs the command as it is written.
import { testExcerpt } from "./readme-excerpt.ts";

testExcerpt("--workers", "1");
