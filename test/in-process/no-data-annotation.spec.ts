import type { Alert } from '@tocsin/labels/alert';
import { afterEach, describe, expect, it } from 'vitest';
import { decodeRule, encodeRuleState } from '../../apps/evaluator/src/state/rule-state-codec';
import { decodeAlert, encodeBody } from '../../apps/notifier/src/alerts/alert-codec';
import type { NotifiedAlert } from '../../apps/notifier/src/notifications/notification-record';
import { decodeRecord, encodeRecord } from '../../apps/notifier/src/notifications/record-codec';
import { anAlert } from '../../apps/notifier/src/testing/an-alert';
import { decodeEvent, encodeEvent } from '../../apps/notifier/src/timeline/timeline-store';
import { Started } from '../support/started';
import { NotifierRun } from './support/notifier-run';

const started = new Started();
afterEach(() => started.stopAll());

const CONFIG = (url: string) => `
route: { receiver: team, group_wait: 0s, group_interval: 5m }
receivers: [{ name: team, webhook_configs: [{ url: "${url}" }] }]`;

describe('an alert that is posted with the annotation no_data', () => {
  const resolution = { because: 'no-result' };

  it.each([
    ['Prometheus', {}, 'all alerts resolved', 'no_data'],
    ['our evaluator', { resolution, v: 2 }, 'all alerts resolved', 'no_data'],
    ['an evaluator of version 0.3', { resolution }, 'no data', 'tocsin_no_data'],
  ])('by %s ends with the right reason, even after a restart', async (_, fields, reason, name) => {
    const { notifier, sink } = await NotifierRun.start(started, CONFIG);
    const startsAt = new Date(notifier.clock.nowMs()).toISOString();
    const post = async (durationMs: number) => {
      const endsAt = new Date(notifier.clock.nowMs() + durationMs).toISOString();
      const alert = { labels: { alertname: 'A' }, annotations: { no_data: 'text' }, startsAt, endsAt, ...fields };
      await notifier.request('POST', '/api/v2/alerts', [alert]);
    };
    await post(3_600_000);
    await notifier.pass(60_000);
    await post(0);
    await notifier.halt();
    await notifier.start();
    await notifier.pass(600_000);
    expect(sink.accepted.map(({ body }) => body.notification_reason)).toEqual(['first notification', reason]);
    expect(sink.accepted[1]?.body.alerts[0]).toHaveProperty('annotations', { [name]: 'text' });
  });
});

describe('stored state', () => {
  const annotations = { tocsin_no_data: 'target is down', no_data: 'my own' };
  const alert = { ...anAlert('a', { annotations }), version: 1 } as Alert & NotifiedAlert;
  const stored = '"annotations":{"no_data":"target is down","tocsin_no_data":"my own"}';

  it('uses the name of version 0.3 in alerts', () => {
    const body = encodeBody(alert);
    expect(body).toContain(stored);
    expect(decodeAlert('a', { body, meta: '1 2 3', settled: null }).annotations).toEqual(alert.annotations);
  });

  it('uses the name of version 0.3 in pending notifications', () => {
    const group = {
      receiver: 'r',
      groupKey: 'k',
      groupLabels: {},
      routeLabels: {},
      repeatIntervalMs: 1,
      partition: '',
      revision: 1,
    };
    const acknowledgement = { by: 'alice', atMs: 1, note: '', untilMs: null, knownAlerts: [alert] };
    const times = { decidedAtMs: 1, deadlineMs: 2 };
    const pending = {
      sequence: 1,
      reason: 'first notification' as const,
      ...times,
      attempts: 0,
      lastError: null,
      alerts: [alert],
      acknowledgement,
      group,
    };
    const record = { revision: 1, sequence: 1, lastNotified: null, pending, isCancelled: false, lastFailed: null };
    const text = encodeRecord(record);
    expect(text.split(stored)).toHaveLength(3);
    expect(decodeRecord(text)).toEqual(record);
  });

  it('uses the name of version 0.3 in the timeline', () => {
    const event = { atMs: 1, kind: 'received' as const, message: '', detail: { change: 'resolved', alerts: [alert] } };
    const line = encodeEvent(event);
    expect(line).toContain(stored);
    expect(decodeEvent(line)).toEqual(event);
  });

  it('uses the name of version 0.3 in rule states', () => {
    const state = { phase: 'pending' as const, activeAtMs: 5 };
    const tracked = { labels: {}, annotations: alert.annotations, annotationSource: null, value: 1, state };
    const text = encodeRuleState(new Map([['', tracked]]));
    expect(text).toContain(stored);
    expect([...decodeRule(text).alerts.values()]).toEqual([tracked]);
  });
});
