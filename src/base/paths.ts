/** Relates paths to the folders that contain them. */
import { join, relative, resolve, sep } from "node:path";

/** Returns a file's path relative to the project folder, with forward slashes. */
export const toProjectPath = (folder: string, file: string): string =>
  relative(folder, resolve(folder, file)).replaceAll("\\", "/");

/** Returns whether a path is that of a folder, or lies below it. */
export const isWithin = (path: string, folder: string): boolean => join(path, sep).startsWith(join(folder, sep));
