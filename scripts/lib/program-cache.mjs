// The directory with the programs that were downloaded for the tests.
import { existsSync, globSync, mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { root } from './process.mjs';

export const CACHE = `${root}node_modules/.cache/tocsin-programs/`;

/** Has a shell script for each command. Tests get this directory on their PATH. */
export const BIN = `${CACHE}bin`;

/** Has the files of Debian's packages, at the paths that they would have below `/`. */
export const UNPACKED = `${CACHE}unpacked`;

/** Returns the path of a command on the PATH or in the cache, or undefined if it is in neither. */
export function findProgram(command) {
  const directories = [...(process.env.PATH ?? '').split(delimiter), BIN];
  return directories.map((directory) => join(directory, command)).find((path) => existsSync(path));
}

/** Returns whether the system or the cache has a file. The pattern is a glob without a leading slash. */
export function hasPackageFile(pattern) {
  return ['/', UNPACKED].some((cwd) => globSync(pattern, { cwd }).length > 0);
}

/**
 * Adds a command to the cache. It replaces itself with the program, so that signals and process IDs work as usual.
 *
 * @param {string} command
 * @param {string} program The absolute path of the program.
 * @param {string[]} setup Shell commands that run before it.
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
