import { reasonOf } from '@tocsin/common/log/log';
import type { CallMain } from '@tocsin/common/worker/messages.client';
import { scrapeError } from './scrape-error';
import type { PageSource } from './scrape.client';

/** Gets the metrics of this process from its main thread. So they need neither a password nor a certificate. */
export function selfPages(callMain: CallMain): PageSource {
  return {
    scrape: async ({ url }) => {
      try {
        const text = String(await callMain('metricsAt', new URL(url).host));
        return { ok: true, bytes: Buffer.from(text), format: 'text' };
      } catch (error) {
        return { ok: false, error: scrapeError(reasonOf(error)) };
      }
    },
    close: async () => {},
  };
}
