import { once } from 'node:events';
import { createServer } from 'node:net';
import { waitFor } from './wait-for';

/** A port below those of `freePort`. The system releases it even if the test's process is killed. */
const LOCK_PORT = 11_999;

/** How long a test file may wait for another one that has the lock, ms. */
export const LOCK_LIMIT_MS = 900_000;

/** Waits until no other test runs the quick start, whose receiver has a fixed port. `stop` releases the lock. */
export async function lockQuickStart(): Promise<{ stop(): Promise<void> }> {
  const listen = async () => {
    const server = createServer().listen(LOCK_PORT, '127.0.0.1');
    await once(server, 'listening');
    return server;
  };
  const server = await waitFor("another test's quick start to end", listen, { limitMs: LOCK_LIMIT_MS, everyMs: 500 });
  return { stop: async () => void server.close() };
}
