import { chunk, getOrAdd, sumBy } from '@tocsin/common/collections';
import { callListeners } from '@tocsin/common/errors/isolate';
import { type LuaCommand, createLuaCommand, runLua } from '../redis/lua-command.loader';
import type { RedisAccess } from '../redis/redis-connection';
import type { RedisKeys } from '../redis/redis-keys';
import arm from './commands/arm.lua';
import armDueText from './commands/armDue-N.lua';
import bringForwardText from './commands/bringForward-N.lua';
import claim from './commands/claim.lua';
import claimDueText from './commands/claimDue-N.lua';
import claimMembersText from './commands/claimMembers-3.lua';
import complete from './commands/complete.lua';
import completeClaimsText from './commands/completeClaims-N.lua';
import extendClaimsText from './commands/extendClaims-N.lua';
import members from './commands/members.lua';
import numbers from './commands/numbers.lua';
import removeUnchangedText from './commands/removeUnchanged-N.lua';
import {
  type Arm,
  type Claim,
  type ClaimResult,
  type Completion,
  type CompletionResult,
  type DueQueue,
  type LatestTimes,
  LEASE_MS,
  type MemberClaim,
  type MemberRevision,
  type NextDue,
  type PartitionCapacity,
} from './due-queue';

/**
 * Lua snippets for commands that store data and, in the same atomic step, schedule or finish a queue entry. Include
 * `numbers` and `members` first, and then `arm` (to schedule) or `complete` (to finish).
 */
export const dueSnippets = { numbers, members, arm, complete };

const snippets = { ...dueSnippets, claim };
const armDue = createLuaCommand('armDue-N', armDueText, snippets);
const claimDue = createLuaCommand('claimDue-N', claimDueText, snippets);
const claimMembers = createLuaCommand('claimMembers-3', claimMembersText, snippets);
const extendClaims = createLuaCommand('extendClaims-N', extendClaimsText, snippets);
const completeClaims = createLuaCommand('completeClaims-N', completeClaimsText, snippets);
const bringForward = createLuaCommand('bringForward-N', bringForwardText, snippets);
const removeUnchanged = createLuaCommand('removeUnchanged-N', removeUnchangedText, snippets);

const ARM_MODES: Readonly<Record<Arm['mode'], string>> = { keep: '0', earlier: '1', set: '2', later: '3' };

/**
 * Returns the keys and arguments for the Lua snippet `arm`, which schedules queue entries. They must come last in a
 * command.
 */
export function toArmArgs(keys: RedisKeys, queue: string, arms: readonly Arm[]): { keys: string[]; args: string[] } {
  const partitions = new PartitionNumbers();
  const members = arms.flatMap(({ partition, id, dueMs, mode }) => [
    String(partitions.of(partition)),
    id,
    String(dueMs),
    ARM_MODES[mode],
  ]);
  return {
    keys: [keys.dueCounter(queue), ...listPartitionKeys(keys, queue, partitions.names)],
    args: [keys.dueWake(queue), String(partitions.names.length), ...partitions.names, ...members],
  };
}

/**
 * Returns the last three arguments for the Lua snippet `complete`: the queue entry's revision and its two possible due
 * times.
 */
export function toNextDueArgs({ revision }: Claim, { unchanged, changed }: NextDue): (string | number)[] {
  return [revision, unchanged ?? '', changed];
}

/** The maximum number of partitions per `bringForward` command, so that it doesn't block Redis for long. */
const MAX_PARTITIONS = 256;

interface RedisDueQueueOptions extends RedisAccess {
  queue: string;
}

/** A due queue shared by all processes of an installation. */
export class RedisDueQueue implements DueQueue {
  private readonly listeners: ((partition: string, dueMs: number) => void)[] = [];
  private readonly firstDue = new FirstDueTimes();

  constructor(private readonly options: RedisDueQueueOptions) {}

  /** Subscribes to work added by other processes. */
  async start(): Promise<void> {
    this.options.redis.onResubscribed(() => this.firstDue.forget());
    await this.options.redis.subscribe(this.wakeChannel, this.onWake);
  }

  async stop(): Promise<void> {
    this.options.redis.unsubscribe(this.wakeChannel, this.onWake);
  }

  onArmed(listener: (partition: string, dueMs: number) => void): void {
    this.listeners.push(listener);
  }

  async arm(arms: readonly Arm[]): Promise<void> {
    if (arms.length === 0) return;
    const { keys, args } = toArmArgs(this.options.keys, this.options.queue, arms);
    await this.run(armDue, keys, [this.now(), ...args]);
    this.armed(arms);
  }

  /** Notes entries that a Lua command has scheduled, so that the next claim finds them even if the wake-up is lost. */
  armed(arms: readonly Arm[]): void {
    for (const { partition, dueMs } of arms) this.firstDue.add(partition, dueMs);
  }

  async claim(capacities: readonly PartitionCapacity[], leaseMs: number): Promise<ClaimResult> {
    if (capacities.length === 0) return { claims: [], nextDueMs: null };
    const { asked, othersDueMs } = this.firstDue.select(capacities, this.now());
    if (asked.length === 0) return { claims: [], nextDueMs: othersDueMs === Infinity ? null : othersDueMs };
    const keys = [this.counterKey, ...this.partitionKeys(asked.map(({ partition }) => partition))];
    const reply = await this.run(claimDue, keys, [this.now(), leaseMs, ...asked.map(({ max }) => max)]).catch(
      (error) => {
        this.firstDue.forget();
        throw error;
      },
    );
    let nextDueMs = othersDueMs;
    const claims = asked.flatMap(({ partition }, at) => {
      const [next = '', ...found] = (reply as string[][])[at] ?? [];
      if (next !== '') {
        nextDueMs = Math.min(nextDueMs, Number(next));
        this.firstDue.add(partition, Number(next));
      }
      return readClaims(partition, found);
    });
    claims.sort((a, b) => a.dueMs - b.dueMs);
    return { claims, nextDueMs: nextDueMs === Infinity ? null : nextDueMs };
  }

  async claimMembers(partition: string, ids: readonly string[], leaseMs: number): Promise<readonly MemberClaim[]> {
    if (ids.length === 0) return [];
    const reply = await this.run(
      claimMembers,
      [this.counterKey, ...this.partitionKeys([partition])],
      [this.now(), leaseMs, ...ids],
    );
    return (reply as string[][]).map((found, at) => {
      const [claim] = found.length > 1 ? readClaims(partition, found) : [];
      if (claim) return { kind: 'claimed', claim };
      return { kind: 'not-due', id: ids[at] ?? '', dueMs: found[0] === undefined ? null : Number(found[0]) };
    });
  }

  async extend(claims: readonly Claim[], leaseMs: number): Promise<readonly Claim[]> {
    if (claims.length === 0) return [];
    const partitions = new PartitionNumbers();
    const each = claims.flatMap(({ partition, id, token }) => [partitions.of(partition), id, token]);
    const lost = await this.run(extendClaims, this.partitionKeys(partitions.names), [this.now() + leaseMs, ...each]);
    return (lost as number[]).flatMap((number) => claims[number - 1] ?? []);
  }

  async complete(completions: readonly Completion[]): Promise<readonly CompletionResult[]> {
    if (completions.length === 0) return [];
    const partitions = new PartitionNumbers();
    const each = completions.flatMap((completion) => {
      const { partition, id, token } = completion.claim;
      return [partitions.of(partition), id, token, ...toNextDueArgs(completion.claim, completion)];
    });
    const reply = (await this.run(completeClaims, this.partitionKeys(partitions.names), each)) as (number | string)[];
    this.announceReturned(completions);
    return completions.map(({ claim }, at) => {
      this.completed(claim, reply[2 * at + 1]);
      return completionResult(reply[2 * at] as number);
    });
  }

  /**
   * Tells the listeners when a queue entry is due again, after a Lua command has finished the entry. `due` is the new
   * due time that the snippet `complete` returned, or '' if the entry was removed or lost.
   */
  completed(claim: Claim, due: unknown): void {
    if (due !== '') this.notify(claim.partition, Number(due));
  }

  async bringForward(partitions: readonly string[], latest: LatestTimes, ids?: readonly string[]): Promise<number> {
    if (ids?.length === 0) return 0;
    const nowMs = this.now();
    const args = [nowMs, latest.dueMs, latest.leaseMs, LEASE_MS, ...(ids ?? [])];
    const commands = chunk(partitions, MAX_PARTITIONS).map(
      (some) => this.run(bringForward, this.partitionKeys(some), args) as Promise<number[]>,
    );
    const corrected = (await Promise.all(commands)).flat();
    for (const [at, partition] of partitions.entries()) {
      if ((corrected[at] ?? 0) > 0) this.notify(partition, nowMs);
    }
    return sumBy(corrected, (count) => count);
  }

  async removeUnchanged(members: readonly MemberRevision[]): Promise<void> {
    if (members.length === 0) return;
    const partitions = new PartitionNumbers();
    const each = members.flatMap(({ partition, id, revision }) => [partitions.of(partition), id, revision]);
    await this.run(removeUnchanged, this.partitionKeys(partitions.names), each);
  }

  async removePartition(partition: string): Promise<void> {
    await this.options.redis.commands.unlink(...this.partitionKeys([partition]));
  }

  async dueTimes(partition: string, ids: readonly string[]): Promise<readonly (number | null)[]> {
    if (ids.length === 0) return [];
    const { keys, queue, redis } = this.options;
    const scores = await redis.commands.zmscore(keys.due(queue, partition), ...ids);
    return scores.map((score) => (score === null ? null : Number(score)));
  }

  async members(partition: string): Promise<readonly string[]> {
    const { keys, queue, redis } = this.options;
    return redis.commands.zrange(keys.due(queue, partition), 0, '-1');
  }

  async dueMembers(partition: string): Promise<readonly string[]> {
    const { keys, queue, redis } = this.options;
    return redis.commands.zrangebyscore(keys.due(queue, partition), '-inf', this.now());
  }

  async size(partitions: readonly string[]): Promise<number> {
    const { keys, queue, redis } = this.options;
    const sizes = await Promise.all(partitions.map((partition) => redis.commands.zcard(keys.due(queue, partition))));
    return sumBy(sizes, (size) => size);
  }

  /** Wakes the other instances for entries that were put back as they were, so that one of them takes over now. */
  private announceReturned(completions: readonly Completion[]): void {
    const returned = completions.filter(({ claim, unchanged }) => unchanged === claim.dueMs);
    for (const partition of new Set(returned.map(({ claim }) => claim.partition))) {
      // If the message is lost, they find the entries when they next poll the queue.
      this.options.redis.commands.publish(this.wakeChannel, `${this.now()} ${partition}`).catch(() => undefined);
    }
  }

  private readonly onWake = (message: string): void => {
    const space = message.indexOf(' ');
    this.notify(message.slice(space + 1), Number(message.slice(0, space)));
  };

  private notify(partition: string, dueMs: number): void {
    this.firstDue.add(partition, dueMs);
    callListeners(this.listeners, partition, dueMs);
  }

  private run(command: LuaCommand, keys: readonly string[], args: readonly (string | number)[]): Promise<unknown> {
    return runLua(this.options.redis.commands, command, keys, args);
  }

  private now(): number {
    return this.options.clock.nowMs();
  }

  private partitionKeys(partitions: readonly string[]): string[] {
    return listPartitionKeys(this.options.keys, this.options.queue, partitions);
  }

  private get counterKey(): string {
    return this.options.keys.dueCounter(this.options.queue);
  }

  private get wakeChannel(): string {
    return this.options.keys.dueWake(this.options.queue);
  }
}

/** The partitions of a command, numbered from 1 in order of their first use. */
class PartitionNumbers {
  private readonly numbers = new Map<string, number>();

  of(partition: string): number {
    return getOrAdd(this.numbers, partition, () => this.numbers.size + 1);
  }

  get names(): readonly string[] {
    return [...this.numbers.keys()];
  }
}

/** Parses a flat reply of alternating members and metadata. See the Lua snippet `members`. */
function readClaims(partition: string, flat: readonly string[]): Claim[] {
  return chunk(flat, 2).map(([id = '', numbers = '']) => {
    const [token = 0, revision = 0, unfinished = 0, dueMs = 0] = numbers.split(' ').map(Number);
    // Redis counts the current attempt as unfinished too, whereas `Claim.unfinished` counts only earlier attempts.
    return { partition, id, token, revision, unfinished: unfinished - 1, dueMs };
  });
}

/** Converts the first result of the Lua snippet `complete`. */
function completionResult(code: number): CompletionResult {
  if (code < 0) return 'lost';
  return code === 0 ? 'done' : 'changed';
}

/** The number of partitions that are checked each second, round-robin, even if nothing is known to be due in them. */
export const MAX_POLLED_PARTITIONS = 256;

/**
 * A cache of when each partition next has work, so that a claim can skip idle partitions. Each integration has its own
 * partition, and most are idle.
 *
 * Pub/sub messages about new work can be lost, so the first claim of each second also polls some idle partitions.
 * `DueRunner` claims at the start of every second. Only one claim may run at a time.
 */
export class FirstDueTimes {
  /**
   * `dueMs` is the earliest known due time. Nothing is due earlier, unless a pub/sub message was lost. `round` is the
   * number of the last claim that had room for the partition.
   */
  private readonly knownByPartition = new Map<string, { dueMs: number; round: number }>();
  private round = 0;
  private turn = 0;
  /** The second of the last poll, since the epoch. */
  private polledSecond: number | null = null;

  /**
   * Selects the partitions to query. Afterward, call `add` for each one that isn't empty, or `forget` if the query
   * failed. `othersDueMs` is the earliest due time of the skipped partitions, or Infinity if they are empty.
   */
  select(partitions: readonly PartitionCapacity[], nowMs: number): { asked: PartitionCapacity[]; othersDueMs: number } {
    const { length } = partitions;
    const first = this.turn % Math.max(length, 1);
    // A queue with one partition, such as that of the flushes, has nothing worth skipping.
    const polled = this.startPoll(nowMs) || length === 1 ? MAX_POLLED_PARTITIONS : 0;
    if (polled > 0) this.turn = first + polled;
    const lastRound = this.round++;
    let othersDueMs = Infinity;
    const asked = partitions.filter(({ partition }, index) => {
      const known = getOrAdd(this.knownByPartition, partition, () => ({ dueMs: -Infinity, round: lastRound }));
      const mayBeDue = known.dueMs <= nowMs || known.round !== lastRound;
      const isAsked = mayBeDue || (index - first + length) % length < polled;
      known.round = this.round;
      if (isAsked) known.dueMs = Infinity;
      else othersDueMs = Math.min(othersDueMs, known.dueMs);
      return isAsked;
    });
    return { asked, othersDueMs };
  }

  /** Records that an entry of the partition becomes available at `dueMs`. */
  add(partition: string, dueMs: number): void {
    const known = this.knownByPartition.get(partition);
    if (known !== undefined && dueMs < known.dueMs) known.dueMs = dueMs;
  }

  /** Clears the cache, so that the next claim queries all partitions. */
  forget(): void {
    this.knownByPartition.clear();
  }

  /** Returns true once in each second, and then drops the partitions that are no longer claimed. */
  private startPoll(nowMs: number): boolean {
    const second = Math.floor(nowMs / 1_000);
    if (second === this.polledSecond) return false;
    this.polledSecond = second;
    for (const [partition, { round }] of this.knownByPartition) {
      if (round !== this.round) this.knownByPartition.delete(partition);
    }
    return true;
  }
}

/** Returns the two keys of each partition: its due times, and the state of its entries. */
function listPartitionKeys(keys: RedisKeys, queue: string, partitions: readonly string[]): string[] {
  return partitions.flatMap((partition) => [keys.due(queue, partition), keys.dueMeta(queue, partition)]);
}
