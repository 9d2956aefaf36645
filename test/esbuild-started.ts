/**
 * Starts esbuild's process before a worker runs its first search. Tests of `synod mutants` need it, and spawning can
 * fail once searches have reserved a lot of memory (see apart.ts). The process stays until the worker ends.
 */
import { transform } from "esbuild";

await transform("");
