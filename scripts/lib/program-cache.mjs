// The directory with the programs that were downloaded for the tests.
import { existsSync, globSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { root } from './process.mjs';

export const CACHE = `${root}node_modules/.cache/tocsin-programs/`;

/** The directory with a wrapper script for each downloaded command. Tests get it on their PATH. */
export const BIN = `${CACHE}bin`;

/** The directory into which Debian packages are unpacked, as if it were `/`. */
export const UNPACKED = `${CACHE}unpacked`;

/** The directory with a link to the expected version of each peer. It comes first on the tests' PATH. */
export const PINNED = `${CACHE}pinned`;

/** Returns all paths of a command, first those on the PATH, and then the one in the cache. */
export function listPrograms(command) {
  const directories = [...(process.env.PATH ?? '').split(delimiter), BIN];
  return directories.map((directory) => join(directory, command)).filter((path) => existsSync(path));
}

/** Returns the path of a command on the PATH or in the cache, or undefined if it is in neither. */
export function findProgram(command) {
  return listPrograms(command)[0];
}

/** Returns whether the system or the cache has a file. The pattern is a glob without a leading slash. */
export function hasPackageFile(pattern) {
  return ['/', UNPACKED].some((cwd) => globSync(pattern, { cwd }).length > 0);
}

/**
 * Adds a wrapper script for a command to the cache. The script uses `exec`, so signals and process IDs work as usual.
 *
 * @param {string} command
 * @param {string} program The absolute path of the program.
 * @param {string[]} setup Shell commands to run before the program.
 */
export function writeWrapper(command, program, setup = []) {
  const lines = ['#!/bin/sh', ...setup, `exec ${quote(program)} "$@"`];
  mkdirSync(BIN, { recursive: true });
  const draft = `${BIN}/.${command}.${process.pid}`;
  writeFileSync(draft, `${lines.join('\n')}\n`, { mode: 0o755 });
  renameSync(draft, `${BIN}/${command}`);
}

/** Quotes a text for the shell. */
export function quote(text) {
  return `'${text.replaceAll("'", "'\\''")}'`;
}
