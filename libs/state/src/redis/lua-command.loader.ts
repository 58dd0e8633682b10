import { getOrAdd } from '@tocsin/common/collections';
import { AppError } from '@tocsin/common/errors/app-error';
import type { TextMap } from '@tocsin/go/maps';
import type { Cluster, Redis } from 'ioredis';
import guardText from './commands/guard.lua';

/** An ioredis client for a single server, Sentinel, or Redis Cluster. */
export type RedisClient = Redis | Cluster;

/**
 * A Lua file as a command. The file name contains the number of keys: `claimMembers-3.lua`, or `armDue-N.lua` for any
 * number.
 */
export interface LuaCommand {
  readonly name: string;
  /** Null if the number of keys is variable. */
  readonly keyCount: number | null;
  readonly source: string;
}

const INCLUDE = /^--@include (\w+)$/gm;

/**
 * Creates a command from a Lua file. `file` is its name without `.lua`, and `snippets` replace its `--@include NAME`
 * lines. Throws an `AppError` if the name is malformed or an included snippet is missing.
 */
export function createLuaCommand(file: string, text: string, snippets: TextMap = {}): LuaCommand {
  const [, name, keys] = /^(\w+)-(\d+|N)$/.exec(file) ?? [];
  if (!name || !keys)
    throw new AppError('lua_command_name', `a Lua file is named <command>-<number of keys or N>, not "${file}"`);
  const source = text.replace(INCLUDE, (_, wanted: string) => {
    const snippet = snippets[wanted];
    if (snippet === undefined)
      throw new AppError('lua_include_unknown', `${file}.lua includes "${wanted}", which it was not given`);
    return snippet;
  });
  return { name, keyCount: keys === 'N' ? null : Number(keys), source };
}

/** A condition that Redis checks atomically with a Lua command. If it is false, Redis rejects the command. */
export interface LuaPrecondition {
  readonly epochKey: string;
  readonly positionKey: string;
  /** The ID of the data set ("epoch") that Redis must have. The ID changes when Redis loses its data. */
  readonly epoch: string;
  /** The position that the alert change stream must have reached. A lower position means that Redis lost writes. */
  readonly position: number;
  /** Called for each rejected command. */
  readonly onRejected: () => void;
}

const preconditions = new WeakMap<RedisClient, () => LuaPrecondition>();

/** Adds a precondition to all Lua commands of a client. `guard` is called for each command. */
export function setLuaPrecondition(redis: RedisClient, guard: () => LuaPrecondition): void {
  preconditions.set(redis, guard);
}

const problems = new WeakMap<RedisClient, () => string | null>();

/** Makes all Lua commands of a client fail while there is a problem. `problem` is called for each command. */
export function blockLuaWhile(redis: RedisClient, problem: () => string | null): void {
  problems.set(redis, problem);
}

/** The prefix of the error with which Redis rejects a command whose precondition is false. */
const PRECONDITION_ERROR = 'UNKNOWNEPOCH';

/** Returns whether Redis rejected a command because its `LuaPrecondition` was false. */
export function isPreconditionError(error: unknown): boolean {
  return error instanceof Error && error.message.startsWith(PRECONDITION_ERROR);
}

/** Runs a Lua command by its hash, and sends its source only if the server does not know it. */
export function runLua(
  redis: RedisClient,
  command: LuaCommand,
  keys: readonly string[],
  args: readonly (string | number | Buffer)[],
): Promise<unknown> {
  const guard = preconditions.get(redis)?.();
  if (guard === undefined) return runLuaWithoutPrecondition(redis, command, keys, args);
  checkKeyCount(command, keys);
  const { epochKey, positionKey, epoch, position, onRejected } = guard;
  const running = runLuaWithoutPrecondition(
    redis,
    guarded(command),
    [...keys, epochKey, positionKey],
    [...args, epoch, position],
  );
  return running.catch((error: unknown) => {
    if (isPreconditionError(error)) onRejected();
    throw error;
  });
}

/** Runs a Lua command without checking the client's precondition. */
export function runLuaWithoutPrecondition(
  redis: RedisClient,
  command: LuaCommand,
  keys: readonly string[],
  args: readonly (string | number | Buffer)[],
): Promise<unknown> {
  checkKeyCount(command, keys);
  const problem = problems.get(redis)?.() ?? null;
  if (problem !== null) return Promise.reject(new AppError('redis_unusable', problem));
  return defined(redis, command)(keys.length, ...keys, ...args);
}

function checkKeyCount({ name, keyCount }: LuaCommand, keys: readonly string[]): void {
  if (keyCount !== null && keyCount !== keys.length)
    throw new AppError('lua_key_count', `${name} takes ${keyCount} keys, not ${keys.length}`);
}

const guardedCommands = new WeakMap<LuaCommand, LuaCommand>();

/** Returns the command with the precondition check prepended. The check consumes the last two keys and arguments. */
function guarded(command: LuaCommand): LuaCommand {
  return getOrAdd(guardedCommands, command, () => ({
    name: `${command.name}Guarded`,
    keyCount: null,
    source: `${guardText}\n${command.source}`,
  }));
}

type Run = (keyCount: number, ...keysAndArgs: readonly (string | number | Buffer)[]) => Promise<unknown>;

const definedOn = new WeakMap<RedisClient, Map<LuaCommand, Run>>();

/** Defines the command on the client when it is first used. */
function defined(redis: RedisClient, command: LuaCommand): Run {
  const commands = getOrAdd(definedOn, redis, () => new Map());
  return getOrAdd(commands, command, () => {
    redis.defineCommand(command.name, { lua: command.source });
    // `defineCommand` adds a method with the name of the command.
    return (Reflect.get(redis, command.name) as Run).bind(redis);
  });
}
