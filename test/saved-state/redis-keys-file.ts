import { isUtf8 } from 'node:buffer';
import { type Redis } from 'ioredis';

/** A field name or value of a stream. Those of sealed history are binary. */
type StreamField = string | { readonly base64: string };

/** One key: readable, and loadable into every Redis or Valkey. */
interface SavedKey {
  readonly key: string;
  /** Until it expires, ms; -1: it does not. */
  readonly ttlMs: number;
  readonly value:
    | { readonly type: 'string'; readonly text: string }
    | { readonly type: 'list' | 'set'; readonly items: readonly string[] }
    | { readonly type: 'hash' | 'zset'; readonly pairs: readonly (readonly [string, string])[] }
    | { readonly type: 'stream'; readonly entries: readonly (readonly [id: string, fields: readonly StreamField[]])[] };
}

/** Stands for the prefix of the installation in saved keys and values. */
const SAVED_PREFIX = '{tocsin}:';

/** All keys of an installation as JSON lines, sorted. */
export async function saveKeys(redis: Redis, prefix: string): Promise<string> {
  const lines: string[] = [];
  for (const key of (await redis.keys(`{${prefix}}:*`)).sort()) {
    const ttlMs = await redis.pttl(key);
    const value = await read(redis, key);
    if (value !== null) lines.push(JSON.stringify({ key, ttlMs, value } satisfies SavedKey));
  }
  return `${lines.join('\n')}\n`.replaceAll(`{${prefix}}:`, SAVED_PREFIX);
}

/** Writes saved keys, under another prefix. */
export async function loadKeys(redis: Redis, prefix: string, lines: string): Promise<void> {
  for (const line of lines.replaceAll(SAVED_PREFIX, `{${prefix}}:`).trimEnd().split('\n')) {
    const { key, ttlMs, value } = JSON.parse(line) as SavedKey;
    await write(redis, key, value);
    if (ttlMs >= 0) await redis.pexpire(key, ttlMs);
  }
}

/** Null: the key has expired meanwhile. */
async function read(redis: Redis, key: string): Promise<SavedKey['value'] | null> {
  const type = await redis.type(key);
  switch (type) {
    case 'string':
      return { type, text: (await redis.get(key)) ?? '' };
    case 'list':
      return { type, items: await redis.lrange(key, 0, -1) };
    case 'set':
      return { type, items: await redis.smembers(key) };
    case 'hash':
      return { type, pairs: Object.entries(await redis.hgetall(key)) };
    case 'zset': {
      const flat = await redis.zrange(key, 0, '-1', 'WITHSCORES');
      return { type, pairs: flat.flatMap((member, at) => (at % 2 === 0 ? [[member, flat[at + 1] ?? '0']] : [])) };
    }
    case 'stream': {
      const entries = await redis.xrangeBuffer(key, '-', '+');
      return { type, entries: entries.map(([id, fields]) => [id.toString(), fields.map(encodeField)]) };
    }
    case 'none':
      return null;
    default:
      throw new Error(`${key} has type ${type}`);
  }
}

async function write(redis: Redis, key: string, value: SavedKey['value']): Promise<void> {
  switch (value.type) {
    case 'string':
      await redis.set(key, value.text);
      break;
    case 'list':
      await redis.rpush(key, ...value.items);
      break;
    case 'set':
      await redis.sadd(key, ...value.items);
      break;
    case 'hash':
      await redis.hset(key, ...value.pairs.flat());
      break;
    case 'zset':
      for (const [member, score] of value.pairs) await redis.zadd(key, score, member);
      break;
    case 'stream':
      for (const [id, fields] of value.entries) await redis.xadd(key, id, ...fields.map(decodeField));
  }
}

function encodeField(bytes: Buffer): StreamField {
  return isUtf8(bytes) ? bytes.toString() : { base64: bytes.toString('base64') };
}

function decodeField(field: StreamField): string | Buffer {
  return typeof field === 'string' ? field : Buffer.from(field.base64, 'base64');
}
