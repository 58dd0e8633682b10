import { afterEach, describe, expect, it } from 'vitest';
import { Started } from '../support/started';
import { EvaluatorRun } from './explain/evaluator-run';
import { onCallConfig } from './explain/on-call';
import type { ClockedNotifier } from './support/clocked-notifier';
import { NotifierRun } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const INTERVAL_MS = 15_000;

/** Opens the stream that the web UI gets its banners from. Returns a function for all text that has arrived. */
async function openWebUi({ url }: ClockedNotifier): Promise<() => string> {
  const closing = new AbortController();
  await started.add({ stop: async () => closing.abort() });
  const response = await fetch(`${url}/api/tocsin/v1/events`, { signal: closing.signal });
  let text = '';
  const collector = new WritableStream<string>({ write: (chunk) => void (text += chunk) });
  response.body
    ?.pipeThrough(new TextDecoderStream())
    .pipeTo(collector)
    .catch(() => undefined);
  await expect.poll(() => text).toContain('event: ready');
  return () => text;
}

/** Moves time in short steps, each with a request, so that the stream is delivered in between. */
async function pass(notifier: ClockedNotifier, ms: number): Promise<void> {
  for (let passedMs = 0; passedMs < ms; passedMs += 5_000) {
    await notifier.pass(5_000);
    await notifier.request('GET', '/api/v2/receivers');
  }
}

describe('the web UI, in simulated time', () => {
  it('learns of a silent sender, a dead exporter, and a failed reload within two intervals', async () => {
    const run = await EvaluatorRun.start(started);
    const { notifier } = run.notifier;
    const readStream = await openWebUi(notifier);
    for (let beat = 0; beat < 4; beat++) {
      await pass(notifier, INTERVAL_MS);
      await notifier.fire(['Watchdog']);
    }
    expect(readStream()).not.toContain('"check":');

    await pass(notifier, 2 * INTERVAL_MS);
    await expect.poll(readStream).toContain('has stopped sending');

    // It takes up to one interval until a scrape fails, which leaves one for the banner.
    const since = new Date(notifier.clock.nowMs()).toISOString();
    const longestDown = [{ instance: 'db1', error: 'connection refused', since }];
    run.targets = { total: 1, up: 0, down: 1, longestDown, scrapedAt: since };
    await notifier.reload('route: { receiver: unknown }');
    await pass(notifier, INTERVAL_MS);
    await expect.poll(readStream).toContain('1 target is down');
    await expect.poll(readStream).toContain('The last reload failed');
  });

  it('learns that nobody acknowledged only after the only person on call has had five minutes', async () => {
    const config = (url: string) => onCallConfig(url).replace(/steps:[^]*$/, 'steps: [{ notify: [person: alice] }]');
    const { notifier } = await NotifierRun.start(started, config);
    await notifier.fire(['DiskFull'], {}, 86_400_000);
    await notifier.pass(5 * 60_000);
    const readStream = await openWebUi(notifier);
    await pass(notifier, 10_000);
    expect(readStream()).not.toContain('nextPageAt');
    await pass(notifier, 30_000);
    await expect.poll(readStream).toContain('nextPageAt');
  });
});
