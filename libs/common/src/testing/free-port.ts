import { once } from 'node:events';
import { createServer } from 'node:net';

/** `fetch` refuses some lower ports. Higher ones, also for the bus of a Redis Cluster (10 000 higher), are in the range that systems
 *  assign automatically. */
const FIRST = 12_000;
const RANGES = 20;
const COUNT = 500;

/** Each worker of a run has its own range. Otherwise one could take the port of a server that another one starts or restarts. */
const range = (process.ppid + Number(process.env['VITEST_POOL_ID'] ?? process.pid)) % RANGES;

/** Workers of two runs may share a range: those with successive ids start far apart. */
let next = process.pid * 309;

/** A free port of 127.0.0.1, which is not returned again while its server is restarted. */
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
