import { once } from 'node:events';
import { createServer } from 'node:net';

/**
 * The lowest port to use. `fetch` blocks some lower ports. Ports above our ranges would put the Redis Cluster bus,
 * which is 10,000 higher, in the ephemeral range.
 */
const FIRST = 12_000;
const RANGES = 20;
const COUNT = 500;

/** `scripts/test.mjs` chooses the first range if it runs two Vitest processes at the same time. */
const firstRange = Number(process.env['TOCSIN_TEST_PORT_RANGE'] ?? process.ppid);

/**
 * Each worker of a run has its own range. Otherwise one could take the port of a server that another one starts or
 * restarts.
 */
const range = (firstRange + Number(process.env['VITEST_POOL_ID'] ?? process.pid)) % RANGES;

/** Workers of two concurrent runs may share a range, so consecutive process IDs start far apart in it. */
let next = process.pid * 309;

/** Returns a free port on 127.0.0.1. Ports are handed out in turn, so a restarting server doesn't lose its port. */
export async function freePort(): Promise<number> {
  for (;;) {
    const port = FIRST + range * COUNT + (next++ % COUNT);
    if (await isFree(port)) return port;
  }
}

async function isFree(port: number): Promise<boolean> {
  const server = createServer().listen(port, '127.0.0.1');
  try {
    await once(server, 'listening');
  } catch {
    return false;
  }
  await new Promise((done) => server.close(done));
  return true;
}
