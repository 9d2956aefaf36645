/**
 * Starts esbuild's processes before a worker runs its first search, because spawning can fail once searches have
 * reserved a lot of memory (see apart.ts). `synod mutants` uses the asynchronous one, and the services' `load` the
 * synchronous one. Both stay until the worker ends.
 */
import { transform, transformSync } from "esbuild";

await transform("");
transformSync("");
