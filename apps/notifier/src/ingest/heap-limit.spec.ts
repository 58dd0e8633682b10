import { nullLog } from '@tocsin/common/log/log';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { type Alert, isResolved } from '@tocsin/labels/alert';
import { describe, expect, it } from 'vitest';
import type { StoredAlert } from '../alerts/alert-store';
import type { Rejection } from '../timeline/rejection';
import { AlertsProcessor, toReceivedAlert } from './alerts.processor';
import { HeapLimitService } from './heap-limit.service';

const MINUTE_MS = 60_000;
const HOUR_MS = 60 * MINUTE_MS;
const MIB = 1_024 * 1_024;

function aMessage(alertname: string, endsAtMs = HOUR_MS) {
  return { labels: { alertname }, annotations: {}, startsAtMs: 0, endsAtMs, generatorURL: '' };
}

const anAlert = (alertname: string, endsAtMs?: number): Alert => toReceivedAlert(aMessage(alertname, endsAtMs), 0, 0);

/** The heap holds 1,000 MiB, so it is full at 892 MiB. Each stored alert adds `mibPerAlert`. */
function setUp(mibPerAlert = 0) {
  const clock = new FakeClock(0);
  const memory = { liveMib: 0, garbageMib: 0, collections: 0 };
  const stored = new Map<string, StoredAlert>();
  const rejections: Rejection[] = [];
  const service = new HeapLimitService({
    heap: {
      limitBytes: 1_000 * MIB,
      readUsedBytes: () => (memory.liveMib + memory.garbageMib + stored.size * mibPerAlert) * MIB,
      collect: () => void Object.assign(memory, { garbageMib: 0, collections: memory.collections + 1 }),
    },
    intake: {
      ingest: async (alerts) => {
        for (const alert of alerts) stored.set(alert.fingerprint, { ...alert, version: 1, settledIn: [] });
      },
    },
    alerts: stored,
    rejectedAlerts: { report: (rejection) => void rejections.push(rejection) },
    hostname: 'tocsin-1',
    clock,
    log: nullLog,
  });
  service.start();
  const listFiring = () =>
    [...stored.values()].filter((alert) => !isResolved(alert, clock.nowMs())).map(({ labels }) => labels['alertname']);
  return { clock, memory, service, rejections, listFiring };
}

describe('HeapLimitService', () => {
  it('rejects new alerts, but stores resolutions and built-in alerts of the same batch', async () => {
    const { memory, service, rejections, listFiring } = setUp();
    await service.ingest([anAlert('Known'), anAlert('Ending')], 0);
    memory.liveMib = 893;
    const batch = [anAlert('New'), anAlert('Known'), anAlert('Ending', 0), anAlert('TocsinRuleFailing')];
    expect(await service.ingest(batch, 0, '10.0.0.7')).toBe(1);
    expect(listFiring()).toEqual(['Known', 'TocsinRuleFailing', 'TocsinMemoryFull']);
    expect(rejections).toMatchObject([{ sender: '10.0.0.7', status: 503, labelSets: [{ alertname: 'New' }] }]);
  });

  it('does the same for a message from the queue, without failing it', async () => {
    const { clock, memory, service, listFiring } = setUp();
    await service.ingest([anAlert('Ending')], 0);
    memory.liveMib = 893;
    const processor = new AlertsProcessor(service, clock, { alertsReceived: () => undefined });
    await processor.process({ v: 1, ruleGroupId: 'g', slotMs: 0, alerts: [aMessage('New'), aMessage('Ending', 0)] });
    expect(listFiring()).toEqual(['TocsinMemoryFull']);
  });

  it('does not count garbage', async () => {
    const { memory, service, listFiring } = setUp();
    Object.assign(memory, { liveMib: 892, garbageMib: 90 });
    expect(await service.ingest([anAlert('New')], 0)).toBe(0);
    expect(listFiring()).toEqual(['New']);
  });

  it.each([885, 950])('does not collect for every request while %i MiB are live', async (liveMib) => {
    const { memory, service } = setUp();
    for (const name of ['A', 'B', 'C']) {
      Object.assign(memory, { liveMib, garbageMib: 10 });
      await service.ingest([anAlert(name)], 0);
    }
    expect(memory.collections).toBe(1);
  });

  it('stops in the middle of a large batch', async () => {
    const { service } = setUp(0.45);
    const batch = Array.from({ length: 3_000 }, (_, number) => anAlert(`A${number}`));
    expect(await service.ingest(batch, 0)).toBe(3_000 - 2_048);
  });

  it('reserves memory for each stored alert', async () => {
    const { memory, service } = setUp();
    memory.liveMib = 891;
    const batch = Array.from({ length: 4_000 }, (_, number) => anAlert(`A${number}`));
    // One MiB is the reserve of 2,731 alerts, and the heap is checked after every 1,024.
    expect(await service.ingest(batch, 0)).toBe(4_000 - 3_072);
  });

  it('limits alerts whose names only look built in', async () => {
    const { memory, service, listFiring } = setUp();
    memory.liveMib = 893;
    const batch = Array.from({ length: 600 }, (_, number) => anAlert(`Tocsin${number}`));
    expect(await service.ingest(batch, 0)).toBe(100);
    expect(listFiring()).toContain('TocsinMemoryFull');
  });

  it('keeps its alert firing while the heap is full, and resolves it five minutes later', async () => {
    const { clock, memory, service, listFiring } = setUp();
    memory.liveMib = 950;
    await clock.advance(20 * MINUTE_MS);
    expect(listFiring()).toEqual(['TocsinMemoryFull']);
    Object.assign(memory, { liveMib: 500, garbageMib: 450 });
    await clock.advance(MINUTE_MS);
    expect(await service.ingest([anAlert('New')], clock.nowMs())).toBe(0);
    expect(listFiring()).toEqual(['TocsinMemoryFull', 'New']);
    await clock.advance(4 * MINUTE_MS);
    expect(listFiring()).toEqual(['New']);
  });
});
