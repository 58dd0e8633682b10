// Asks a server again and again whether it is healthy, from a process of its own, and an idle server at the same time. Sends the
// delays of each pair to the test: { delayMs, idleMs, waitedMs, status }.
import { fork } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createServer, get } from 'node:http';
import { fileURLToPath } from 'node:url';

const [, , url, pid] = process.argv;
const EVERY_MS = 50;
const LIMIT_MS = 30_000;

// `process.send` fails if the test disconnects at the same moment.
for (const event of ['disconnect', 'error']) process.on(event, () => process.exit());

if (url === undefined) {
  const idle = createServer((_, response) => response.end('OK'));
  idle.listen(0, '127.0.0.1', () => process.send(idle.address().port));
} else {
  const idle = fork(fileURLToPath(import.meta.url));
  const port = await new Promise((resolve) => idle.once('message', resolve));
  for (;;) {
    const waitedBeforeMs = waitedMs();
    const [own, idleDelay] = await Promise.all([
      delayOf(`${url}/-/healthy`).then((one) => ({ ...one, waitedMs: waitedMs() - waitedBeforeMs })),
      delayOf(`http://127.0.0.1:${port}/`),
    ]);
    process.send({ ...own, idleMs: idleDelay.delayMs });
    await new Promise((resolve) => setTimeout(resolve, EVERY_MS));
  }
}

/** Status 0: no response. */
function delayOf(address) {
  const startMs = performance.now();
  return new Promise((resolve) => {
    const done = (status) => resolve({ status, delayMs: performance.now() - startMs });
    const request = get(address, { agent: false, timeout: LIMIT_MS }, (response) => {
      done(response.statusCode);
      response.resume();
    });
    request.on('timeout', () => request.destroy()).on('error', () => done(0));
  });
}

/**
 * How long the server's main thread was runnable while others used all CPUs, ms. 0 if the system does not report it.
 */
function waitedMs() {
  try {
    return Number(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8').split(' ')[1]) / 1e6;
  } catch {
    return 0;
  }
}
