import { describe, expect, it } from 'vitest';
import { listRedisWarnings } from './redis-server';

const GOOD = { redis_version: '7.0.15', maxmemory_policy: 'noeviction', aof_enabled: '1', role: 'master' };
const infoOf = (facts: Record<string, string>): string =>
  `# Server\r\n${Object.entries({ ...GOOD, ...facts })
    .map(([name, value]) => `${name}:${value}\r\n`)
    .join('')}\r\n# Keyspace\r\n`;

describe('listRedisWarnings', () => {
  it.each([
    ['is content with the append-only file', {}, '', []],
    ['is content with snapshots', { aof_enabled: '0' }, '3600 1', []],
    ['takes the oldest version', { redis_version: '6.2.0' }, '', []],
    ['takes a version of two digits', { redis_version: '10.1.0' }, '', []],
    ['refuses an older minor version', { redis_version: '6.0.16' }, '', [/6\.0\.16.*6\.2/]],
    ['refuses an older major version', { redis_version: '5.9.9' }, '', [/5\.9\.9/]],
    ['warns of eviction', { maxmemory_policy: 'allkeys-lru' }, '', [/allkeys-lru.*noeviction/]],
    ['warns about missing persistence', { aof_enabled: '0' }, '', [/does not persist/]],
    ['warns about unknown settings', { aof_enabled: '0' }, null, [/unknown/]],
    ['does not need CONFIG with an append-only file', {}, null, []],
    ['warns about a replica', { role: 'slave' }, '', [/replica/]],
    [
      'returns all warnings',
      { redis_version: '5.0.0', maxmemory_policy: 'volatile-ttl', aof_enabled: '0', role: 'slave' },
      '',
      [/5\.0/, /volatile/, /persist/, /replica/],
    ],
  ] as const)('%s', (_, facts, save, wanted) => {
    const warnings = listRedisWarnings({ info: infoOf(facts), save });
    expect(warnings).toHaveLength(wanted.length);
    wanted.forEach((pattern, index) => expect(warnings[index]).toMatch(pattern));
  });

  it('warns if everything is unknown', () => {
    expect(listRedisWarnings({ info: '', save: null })).toHaveLength(3);
  });
});
