import { expect, test } from "vitest";
import "synod/vitest";
import { log } from "../log.js";
import { inPython, inTypeScript } from "./glue.js";

const model = log.configured("large");

test("the class does what the model does", { timeout: 60_000 }, () => expect(inTypeScript).toConformTo(model));

test("so does the Python program", { timeout: 60_000 }, () => expect(inPython).toConformTo(model, { runs: 200 }));
