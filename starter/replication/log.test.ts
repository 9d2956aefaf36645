import { expect, test } from "vitest";
import "synod/vitest";
import { log } from "./log.js";

test("a single request is answered, and keeps the five guarantees", () => expect(log({ requests: 1 })).toHold());
