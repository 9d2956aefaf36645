// Runs the README's first command as it is written, with a worker for each core.
import { testExcerpt } from "./readme-excerpt.ts";

testExcerpt();
