import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { describe, expect, it } from 'vitest';
import { FakeAlertStore } from '../storage/alerts/fake-alert-store';
import type { Rejection } from '../storage/timeline/rejection';
import type { TimelineEvent } from '../storage/timeline/timeline-event';
import { encodeEvent, countEntries } from '../storage/timeline/timeline-store';
import { RejectedAlertsService } from './rejected-alerts.service';

const HOUR_MS = 3_600_000;

function setUp(maxEntries = 200_000) {
  const clock = new FakeClock();
  const warnings: unknown[] = [];
  const events: TimelineEvent[] = [];
  const service = new RejectedAlertsService(
    { timelineMaxBytes: maxEntries * 512, timelineRetentionMs: 48 * HOUR_MS },
    new FakeAlertStore(),
    { alertsRejected: () => undefined } as never,
    { record: (event) => void events.push(event) },
    clock,
    { ...nullLog, warn: (_, fields) => void warnings.push(fields) },
  );
  const report = (changes: Partial<Rejection> = {}): void =>
    service.report({ sender: '10.0.0.7', status: 400, reason: 'wrong', labelSets: [{ alertname: 'A' }], ...changes });
  const pass = (ms: number): void => clock.set(clock.nowMs() + ms);
  return { service, report, pass, warnings, events };
}

describe('RejectedAlertsService', () => {
  it('logs each sender and reason every ten minutes, and records an alert every hour', () => {
    const { report, pass, warnings, events } = setUp();
    for (let minute = 0; minute <= 60; minute++) {
      report({ reason: `${minute}.generatorURL must be of type uri: "x${'y'.repeat(minute)}"` });
      pass(60_000);
    }
    expect([warnings.length, events.length]).toEqual([7, 2]);
    expect(warnings[1]).toMatchObject({ repeats: 9 });
    report({ sender: '10.0.0.8' });
    report({ reason: 'another reason' });
    expect(warnings).toHaveLength(9);
  });

  it('limits the events of one sender, but remembers its latest alerts', () => {
    const { service, report, events } = setUp();
    for (let at = 0; at < 5_000; at++) report({ labelSets: [{ alertname: `A${at}` }] });
    expect(events).toHaveLength(10);
    expect(service.listRecent()).toHaveLength(2_000);
    expect(service.listRecent()[0]?.labelSets).toEqual([{ alertname: 'A4999' }]);
  });

  it('keeps a flood from many addresses to a tenth of a small timeline', () => {
    const { report, pass, events, warnings } = setUp(1_000);
    for (let at = 0; at < 4_800; at++) {
      report({ sender: `host${at}`, labelSets: [{ alertname: `A${at}`, long: 'x'.repeat(1_000) }] });
      if (at % 100 === 99) pass(HOUR_MS);
    }
    const entries = events.reduce((sum, event) => sum + countEntries(encodeEvent(event)), 0);
    expect(entries).toBeGreaterThan(50);
    expect(entries).toBeLessThanOrEqual(100);
    expect(warnings).toHaveLength(48 * 60);
  });

  it('still reports a real sender while strangers flood it', () => {
    const { report, events, warnings } = setUp();
    for (let at = 0; at < 1_000; at++) report({ sender: `host${at}`, status: 401, labelSets: [] });
    report();
    expect(warnings.at(-1)).toMatchObject({ alertname: 'A' });
    expect(events.at(-1)?.message).toBe('rejected A from 10.0.0.7 (status 400): wrong');
  });

  it('shortens long texts and removes control characters', () => {
    const { report, events } = setUp();
    const long = 'x'.repeat(100_000);
    report({
      reason: long,
      labelSets: [{ ...Object.fromEntries(Array<string>(500).fill(long).entries()), alertname: 'A\n\u001b[2J' }],
    });
    expect(events[0]?.message).toMatch(/^rejected A {2}\[2J from .*x…$/);
    expect(encodeEvent(events[0]!).length).toBeLessThan(2_500);
  });
});
