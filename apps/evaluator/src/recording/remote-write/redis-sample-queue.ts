import { splitBySize } from '@tocsin/common/collections';
import { callListeners } from '@tocsin/common/errors/isolate';
import type { Arm } from '@tocsin/state/due-queue/due-queue';
import { toArmArgs, dueSnippets } from '@tocsin/state/due-queue/redis-due-queue';
import { createLuaCommand, runLua } from '@tocsin/state/redis/lua-command.loader';
import type { RedisAccess } from '@tocsin/state/redis/redis-connection';
import addSamplesText from './commands/addSamples-N.lua';
import countSamplesText from './commands/countSamples-1.lua';
import removeSentSamplesText from './commands/removeSentSamples-2.lua';
import sampleCounts from './commands/sampleCounts.lua';
import {
  type AddedRecord,
  type SampleAddition,
  QUEUE_BYTES,
  type QueuedRecord,
  type SampleQueue,
  SAMPLES_QUEUE,
  type SentRecords,
} from './sample-queue';

const addSamples = createLuaCommand('addSamples-N', addSamplesText, { ...dueSnippets, sampleCounts });
const removeSentSamples = createLuaCommand('removeSentSamples-2', removeSentSamplesText, { sampleCounts });
const countSamples = createLuaCommand('countSamples-1', countSamplesText, { sampleCounts });

/**
 * The most encoded sample data in one Redis command, in UTF-16 code units, so that no command blocks Redis for long. A
 * single batch that is larger gets a command of its own.
 */
const MAX_TEXT = 256 * 1024;
/** The number of records to read with one `LRANGE`. */
const RECORDS_PER_READ = 32;
/** How long samples are kept for a target that is not configured any more, ms. */
const RETENTION_MS = 24 * 3_600_000;

interface RedisSampleQueueOptions extends RedisAccess {
  /** Default `QUEUE_BYTES`. */
  readonly maxBytes?: number;
}

/** Stores samples in Redis. An instance that takes over a rule group also sends its queued samples. */
export class RedisSampleQueue implements SampleQueue {
  private readonly listeners: ((sent: SentRecords) => void)[] = [];

  constructor(private readonly options: RedisSampleQueueOptions) {}

  /** Subscribes to the messages in which evaluators announce which queued samples they have sent. */
  async start(): Promise<void> {
    await this.options.redis.subscribe(this.options.keys.samplesSettled(), this.onMessage);
  }

  async add(additions: readonly SampleAddition[]): Promise<readonly AddedRecord[]> {
    const added: AddedRecord[] = [];
    for (const part of splitBySize(additions, Infinity, MAX_TEXT, ({ text }) => text.length)) {
      added.push(...(await this.addPart(part)));
    }
    return added;
  }

  async oldest(remote: string, groupId: string, maxSamples: number): Promise<readonly QueuedRecord[]> {
    const { redis, keys } = this.options;
    const list = keys.samples(remote, groupId);
    const records: QueuedRecord[] = [];
    let samples = 0;
    for (let from = 0; ; from += RECORDS_PER_READ) {
      const entries = await redis.commands.lrange(list, from, from + RECORDS_PER_READ - 1);
      for (const entry of entries) {
        const afterPosition = entry.indexOf(' ');
        const afterSamples = entry.indexOf(' ', afterPosition + 1);
        samples += Number(entry.slice(afterPosition, afterSamples));
        if (records.length > 0 && samples > maxSamples) return records;
        records.push({ position: Number(entry.slice(0, afterPosition)), text: entry.slice(afterSamples + 1) });
      }
      if (entries.length < RECORDS_PER_READ) return records;
    }
  }

  async removeSent(sent: SentRecords): Promise<void> {
    const { redis, keys } = this.options;
    const { remote, groupId, through } = sent;
    const lists = [keys.samples(remote, groupId), keys.samplesSize(remote)];
    await runLua(redis.commands, removeSentSamples, lists, [through, keys.samplesSettled(), JSON.stringify(sent)]);
  }

  onSent(listener: (sent: SentRecords) => void): void {
    this.listeners.push(listener);
  }

  async waiting(remote: string): Promise<number> {
    const { redis, keys } = this.options;
    return Number(await runLua(redis.commands, countSamples, [keys.samplesSize(remote)], []));
  }

  /** Does nothing, because another evaluator may still use a removed target. Unused queues in Redis expire anyway. */
  async keepOnly(): Promise<void> {}

  private async addPart(additions: readonly SampleAddition[]): Promise<AddedRecord[]> {
    const { redis, keys, clock, maxBytes = QUEUE_BYTES } = this.options;
    const dueMs = clock.nowMs();
    const arms = additions.map(({ remote, groupId }): Arm => ({ partition: remote, id: groupId, dueMs, mode: 'keep' }));
    const arm = toArmArgs(keys, SAMPLES_QUEUE, arms);
    const lists = additions.flatMap(({ remote, groupId }) => [keys.samples(remote, groupId), keys.samplesSize(remote)]);
    const records = additions.flatMap(({ samples, text }) => [samples, text]);
    const args = [dueMs, additions.length, maxBytes, RETENTION_MS, ...records, ...arm.args];
    const reply = (await runLua(redis.commands, addSamples, [...lists, ...arm.keys], args)) as number[];
    return additions.map((_, at) => ({ position: reply[2 * at] ?? 0, dropped: reply[2 * at + 1] ?? 0 }));
  }

  private readonly onMessage = (message: string): void => {
    callListeners(this.listeners, JSON.parse(message) as SentRecords);
  };
}
