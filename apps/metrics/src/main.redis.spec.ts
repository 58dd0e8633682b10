import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { nullLog } from '@tocsin/common/log/log';
import { machineClock } from '@tocsin/common/time/clock';
import { useRedis } from '@tocsin/state/testing/redis-fixture';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startMetrics } from './main';
import { defaultOptions } from './testing/default-options';

const redis = useRedis();
const HOUR_S = 3_600;

/** The URL of the same Redis, whose clock seems to be ahead by an hour. */
async function redisAhead(): Promise<string> {
  const { hostname, port } = new URL(redis.url);
  const server = createServer((client) => {
    const upstream = connect(Number(port), hostname);
    client.pipe(upstream).on('data', (reply: Buffer) => {
      const later = (_: string, begin: string, seconds: string): string => `${begin}${Number(seconds) + HOUR_S}\r\n`;
      client.write(reply.toString('latin1').replace(/(\*2\r\n\$10\r\n)(\d{10})\r\n/g, later), 'latin1');
    });
    for (const [from, to] of [
      [client, upstream],
      [upstream, client],
    ] as const) {
      from.on('error', () => to.destroy()).on('close', () => to.destroy());
    }
  }).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  return `redis://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

describe('startMetrics with Redis', () => {
  it('uses the time of Redis, at which rules are evaluated', async () => {
    const options = { ...defaultOptions(), redis: { url: await redisAhead(), prefix: redis.prefix } };
    const metrics = await startMetrics(options, machineClock, nullLog);
    onTestFinished(() => metrics.stop());
    const request = {
      method: 'GET',
      path: '/api/v1/query',
      search: 'query=time()',
      headers: {},
      body: new Uint8Array(),
    };
    const { body } = await metrics.handle(request, new AbortController().signal);
    const { data } = JSON.parse(Buffer.from(body).toString()) as { data: { result: [number, string] } };
    expect(Number(data.result[1]) - Date.now() / 1_000).toBeGreaterThan(HOUR_S / 2);
  });
});
