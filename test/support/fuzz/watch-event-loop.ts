import { mainThreadCpuSeconds } from '../process-usage';
import { sleep } from '../wait-for';

const POLL_MS = 20;

/**
 * Sends one health check after another to a server until `signal` aborts. Rejects as soon as the server's main thread has
 * used more than `limitSeconds` of CPU time without responding to one, even if it never responds again. A busy machine
 * can't cause that.
 */
export async function watchEventLoop(
  url: string,
  pid: number,
  limitSeconds: number,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    const startSeconds = mainThreadCpuSeconds(pid);
    const responded = fetch(`${url}/-/healthy`).then((response) => response.text());
    let isWaiting = true;
    while (isWaiting) {
      isWaiting = (await Promise.race([responded, sleep(POLL_MS)])) === undefined;
      if (mainThreadCpuSeconds(pid) - startSeconds > limitSeconds) {
        throw new Error(`the event loop was blocked for more than ${limitSeconds} s of CPU time`);
      }
    }
    await sleep(POLL_MS);
  }
}
