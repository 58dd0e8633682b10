import { describe, expect, it } from 'vitest';
import { aNotification, aNotifiedAlert, manyAlerts } from '../../notifications/integration.contract';
import { rendered } from '../testing/built-integration';
import { incidentioMessage } from './incidentio-message';

const messageOf = (notification: object, truncated = 0, metadata = {}): string =>
  rendered((rendering) => incidentioMessage({ metadata }, rendering, truncated), notification);

describe('incidentioMessage', () => {
  it('has the data format of webhooks in version 1', () => {
    expect(messageOf(aNotification(), 2)).toBe(
      '{"receiver":"team","status":"firing","alerts":[' +
        '{"status":"firing","labels":{"alertname":"DiskFull","instance":"a"},"annotations":{"summary":"Disk is full"},' +
        '"startsAt":"2026-01-01T00:00:00Z","endsAt":"0001-01-01T00:00:00Z",' +
        '"generatorURL":"http://prometheus/graph","fingerprint":"5ae90ff6f82ebe6b"}],' +
        '"notification_reason":"first notification","groupLabels":{"alertname":"DiskFull"},' +
        '"commonLabels":{"alertname":"DiskFull","instance":"a"},"commonAnnotations":{"summary":"Disk is full"},' +
        '"routeLabels":{},"externalURL":"http://tocsin.test","version":"1",' +
        '"groupKey":"{}:{alertname=\\"DiskFull\\"}","truncatedAlerts":2}\n',
    );
  });

  it('contains the rendered metadata', () => {
    const metadata = { team: 'db', runbook: '{{ template "x" . }}' };
    expect(messageOf(aNotification(), 0, metadata)).toContain(
      '"truncatedAlerts":0,"metadata":{"runbook":"x","team":"db"}}',
    );
    expect(JSON.parse(messageOf(aNotification(), 0, { team: 'db', runbook: '{{ broken }}' }))).toMatchObject({
      metadata: { team: 'db', runbook: '' },
      plainMessage: expect.stringContaining('it is broken'),
    });
  });

  it('contains only the first alert if it would be larger than 512 KiB', () => {
    const alerts = [...manyAlerts(), aNotifiedAlert({ labels: { alertname: 'DiskFull' } })];
    const body = JSON.parse(messageOf({ alerts }));
    expect(body).toMatchObject({ commonLabels: { alertname: 'DiskFull' }, commonAnnotations: {}, truncatedAlerts: 0 });
    expect(body.alerts).toEqual([expect.objectContaining({ fingerprint: alerts[0]?.fingerprint })]);
  });

  it('has shorter annotations if a single alert would be larger', () => {
    const annotations = { summary: 's', output: '<'.repeat(100_000) };
    const message = messageOf({ alerts: [aNotifiedAlert({ annotations })] });
    expect(Buffer.byteLength(message)).toBeLessThan(512 * 1024);
    expect(JSON.parse(message).alerts).toEqual([
      expect.objectContaining({ annotations: { summary: 's', output: `${'<'.repeat(16_383)}…` } }),
    ]);
  });

  it('contains all alerts if it has exactly the maximum size', () => {
    const withText = (length: number): string =>
      messageOf({ alerts: [aNotifiedAlert(), aNotifiedAlert({ annotations: { text: 'x'.repeat(length) } })] });
    const room = 512 * 1024 - Buffer.byteLength(withText(0));
    const listed = [room, room + 1].map((length) => JSON.parse(withText(length)).alerts.length);
    expect(listed).toEqual([2, 1]);
  });
});
