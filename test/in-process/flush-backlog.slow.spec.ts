import { MINUTE_MS } from '@tocsin/common/time/units';
import { FlushReportService } from '@tocsin/notifier/dispatch/flush/flush-report.service';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { Started } from '../support/started';
import { PagingRun } from './support/paging-run';

const started = new Started();
afterEach(() => started.stopAll());

const FLOOD = Array.from({ length: 4_000 }, (_, at) => `Flood${at}`);

describe("a backlog of one route's flushes", () => {
  it('is overtaken by a first page and by a later step of another route, and is still flushed', async () => {
    const routes = [
      { receiver: 'chat', matchers: ['team=flood'], group_wait: '1s' },
      // With this interval, the second step needs an early flush.
      { matchers: ['team=db'], group_wait: '2s', group_interval: '1h' },
    ];
    const run = await PagingRun.start(started, (url) => [{ webhook: `${url}/alice` }], undefined, routes);
    const { notifier } = run;
    await notifier.fire(['Escalating'], { team: 'db' });
    await notifier.pass(10 * MINUTE_MS);
    await notifier.fire(FLOOD, { team: 'flood' });
    await notifier.fire(['New'], { team: 'db' });
    const flushed = vi.spyOn(FlushReportService.prototype, 'flushed');
    onTestFinished(() => flushed.mockRestore());

    // The notifier falls behind, so that everything is due, with the flood in front.
    notifier.clock.set(notifier.clock.nowMs() + 3_000);
    await notifier.pass(0);
    await expect.poll(() => flushed.mock.calls.length).toBe(FLOOD.length + 2);

    const order = flushed.mock.calls.map(([{ group }]) => group.labels['alertname']);
    expect(
      order
        .slice(0, FLOOD.length / 2)
        .filter((name) => !name?.startsWith('Flood'))
        .sort(),
    ).toEqual(['Escalating', 'New']);
    expect(run.log).toEqual(['2s alice', '603s alice', '603s bob']);
  });
});
