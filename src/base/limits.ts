/** The limits of traces and shard files. docs/reference/errors.md lists them with all other limits. */

import { formatCount } from "./numbers.ts";

/** The length of V8's longest string. Earlier releases wrote any trace that fitted into one. */
export const MAX_FILE_LENGTH = 536_870_888;

/** Earlier releases indented every level, so that no deeper JSON fitted into a string. */
export const MAX_FILE_NESTING = 16_384;

export const FILE_TOO_LONG = `it exceeds the limit of ${formatCount(MAX_FILE_LENGTH)} characters`;
export const FILE_TOO_DEEP = `it exceeds the limit of ${formatCount(MAX_FILE_NESTING)} levels of nesting`;
