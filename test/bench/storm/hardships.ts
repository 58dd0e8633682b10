/** What `--hard` adds to a storm, apart from the inhibition rule and the `kill -9`. */
import { type Stoppable } from '../../support/started';
import { sleep } from '../../support/wait-for';
import { aSilence, Sender } from '../load';

const SILENCES = 1_000;
const UI_REFRESH_MS = 3_000;

/** Creates silences with a regular expression each. They match no alert, so the storm keeps its size. */
export async function createSilences(url: string): Promise<void> {
  const silences = Array.from({ length: SILENCES }, (_, n) =>
    aSilence([{ name: 'pod', value: `checkout-.*-canary-${n}`, isRegex: true, isEqual: true }], Date.now()),
  );
  const sender = new Sender(url, 4);
  await sender.silence(silences).finally(() => sender.close());
}

/** Does what Tocsin's open web UI does: it follows the event stream, reconnects if that ends, and polls the health. */
export function openWebUi(url: string): Stoppable {
  const closing = new AbortController();
  const keepReading = async (path: string) => {
    while (!closing.signal.aborted) {
      await fetch(`${url}/api/tocsin/v1/${path}`, { signal: closing.signal })
        .then(({ body }) => body?.pipeTo(new WritableStream()))
        .catch(() => undefined);
      await sleep(UI_REFRESH_MS);
    }
  };
  void keepReading('events');
  void keepReading('health');
  return { stop: async () => closing.abort() };
}
