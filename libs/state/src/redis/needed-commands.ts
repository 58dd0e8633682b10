/**
 * All Redis commands that Tocsin needs, including those in Lua commands and in BullMQ. The minimal ACL and the check at
 * the start are made from this list.
 *
 * Each is written as a harmless probe: KEY stands for a temporary key that holds a string. Commands for other data
 * types therefore fail with a type error, which still shows that Redis allows them.
 */
const NEEDED_COMMANDS = [
  'set KEY text PX 10000',
  'get KEY',
  'mget KEY',
  'incr KEY',
  'incrby KEY 1',
  'exists KEY',
  'persist KEY',
  'expire KEY 10',
  'pexpire KEY 10000',
  'pttl KEY',

  'hset KEY field value',
  'hmset KEY field value',
  'hget KEY field',
  'hmget KEY field',
  'hgetall KEY',
  'hkeys KEY',
  'hlen KEY',
  'hexists KEY field',
  'hincrby KEY field 1',
  'hdel KEY field',
  'hscan KEY 0',

  'lpush KEY value',
  'rpush KEY value',
  'lpop KEY',
  'rpoplpush KEY KEY',
  'lindex KEY 0',
  'llen KEY',
  'lpos KEY value',
  'lrange KEY 0 0',
  'lrem KEY 1 value',
  'ltrim KEY 0 0',

  'sadd KEY member',
  'scard KEY',
  'smembers KEY',
  'srem KEY member',

  'zadd KEY 1 member',
  'zcard KEY',
  'zscore KEY member',
  'zmscore KEY member',
  'zrange KEY 0 0',
  'zrangebylex KEY - +',
  'zrangebyscore KEY 0 0',
  'zrevrange KEY 0 0',
  'zrevrangebyscore KEY 0 0',
  'zrem KEY member',
  'zremrangebyrank KEY 0 0',
  'zremrangebyscore KEY 0 0',
  'zpopmin KEY',
  'bzpopmin KEY 0.001',

  'xadd KEY * field value',
  'xrange KEY - +',
  'xrevrange KEY + -',
  'xread STREAMS KEY 0',
  'xtrim KEY MAXLEN 1',

  'eval return 1 KEY',
  'evalsha 0000000000000000000000000000000000000000 1 KEY',
  'publish KEY text',
  'time',
  'ping',
  'unlink KEY',
  'del KEY',
].map((form) => form.split(' ') as [name: string, ...args: string[]]);

/** Needed, but not part of the check: a connection that subscribes may not be able to run other commands. */
const SUBSCRIPTIONS = ['subscribe', 'unsubscribe'];

/**
 * The ACL rules that only `tocsin restore` needs. A running server shouldn't get them, because `SCAN` also lists other
 * users' keys.
 */
export const RESTORE_RULES = ['+scan'];

/** The additional ACL rules that ioredis needs for a Redis Cluster. */
export const CLUSTER_RULES = ['+cluster|slots', '+info'];

/** Returns a probe for each needed command. `key` must be otherwise unused, and the last probes delete it. */
export function listProbeCommands(key: string): [name: string, ...args: string[]][] {
  return NEEDED_COMMANDS.map(([name, ...args]) => [name, ...args.map((arg) => (arg === 'KEY' ? key : arg))]);
}

/** Returns the minimal rules for an installation's Redis user, as arguments for `ACL SETUSER`. */
export function listAclRules(prefix: string): string[] {
  const commands = [...NEEDED_COMMANDS.map(([name]) => name), ...SUBSCRIPTIONS].sort();
  return [keyRule(prefix), channelRule(prefix), ...commands.map((name) => `+${name}`)];
}

/** Returns the ACL rule that is missing, given a denied command and the error message from Redis. */
export function findMissingRule(command: string, reason: string, prefix: string): string {
  if (/\bkeys?\b/.test(reason)) return keyRule(prefix);
  if (/\bchannels?\b/.test(reason)) return channelRule(prefix);
  return `+${command}`;
}

function keyRule(prefix: string): string {
  return `~${toKeyPattern(prefix)}`;
}

function channelRule(prefix: string): string {
  return `&${toKeyPattern(prefix)}`;
}

function toKeyPattern(prefix: string): string {
  return `{${prefix.replace(/[\\*?[\]]/g, '\\$&')}}:*`;
}
