import { describe, expect, it } from 'vitest';
import { FlushedGroup, toTimeMs } from '../../dispatch/flush-steps/testing/flushed-group';
import { DEFAULT_LIMITS, type DeliveryLimits } from '../../receivers/delivery';
import { NO_RECORD, type PendingNotification } from '../../storage/notifications/notification-record';
import { getSendableMs, listKnownAlerts } from './page-outcomes';

const PAGED_MS = 1_000_000;
const RATE = { perSecond: 1, burst: 1 };

describe('getSendableMs, five minutes after a page', () => {
  it.each<[string, Partial<DeliveryLimits>, Partial<PendingNotification>, number, number?]>([
    ['is the time of the page without a limit', {}, {}, 0],
    ['is now while the page waits for rate_limit', { rate: RATE }, {}, 300_000],
    ['is now while the page waits for max_in_flight', { maxInFlight: 1 }, {}, 300_000],
    ['is now if the default concurrency limit was reached since the page', {}, {}, 300_000, PAGED_MS],
    ['is not moved if that limit was reached only before', {}, {}, 0, PAGED_MS - 1],
    ['is the end of the wait once an attempt has failed', { rate: RATE }, { attempts: 1, queuedMs: 90_000 }, 90_000],
    ["is not moved by the receiver's rate limit", { rate: RATE }, { waits: 1 }, 0],
  ])('%s', (_, limits, fields, expectedMs, fullAtMs = undefined) => {
    const pending = { kind: 'page', pagedAtMs: PAGED_MS, attempts: 0, ...fields } as PendingNotification;
    const context = {
      integrations: [
        { key: 'alice/ntfy/0', kind: 'ntfy', receiver: 'alice', limits: { ...DEFAULT_LIMITS, ...limits } },
      ],
      records: new Map([['alice/ntfy/0', { ...NO_RECORD, pending }]]),
      acknowledgements: null,
      getFullAtMs: () => fullAtMs,
      startedAtMs: 0,
      nowMs: PAGED_MS + 300_000,
    };
    expect(getSendableMs(context, 'alice', PAGED_MS) - PAGED_MS).toBe(expectedMs);
  });
});

describe('getSendableMs, after a failure', () => {
  it('is moved by neither a limit nor a restart, even if another page is pending', () => {
    const group = new FlushedGroup({ 'alice/ntfy': { limits: { ...DEFAULT_LIMITS, rate: RATE } } }, { 0: 'alice' });
    group.setContact('alice/ntfy', 'rejects').fire('a').flush();
    group.at(10).setContact('alice/ntfy', 'hangs').flush();
    const context = { ...group.at(15).createContext(), acknowledgements: null, startedAtMs: toTimeMs(14) };
    expect(getSendableMs(context, 'alice', toTimeMs(0))).toBe(toTimeMs(0));
  });
});

describe('getSendableMs, during retries', () => {
  function getSendableAtMinute1(contacts: ConstructorParameters<typeof FlushedGroup>[0], startedAtMs: number): number {
    const pending = { kind: 'page', pagedAtMs: toTimeMs(0), attempts: 1 } as PendingNotification;
    const group = new FlushedGroup({ 'alice/ntfy': {}, ...contacts }).at(1);
    group.records.set('alice/ntfy/0', { ...NO_RECORD, pending });
    return getSendableMs({ ...group.createContext(), acknowledgements: null, startedAtMs }, 'alice', toTimeMs(0));
  }

  it("isn't moved by a restart", () => {
    expect(getSendableAtMinute1({}, toTimeMs(0.5))).toBe(toTimeMs(0));
  });

  it("isn't moved by the rate limit of an idle contact method", () => {
    expect(getSendableAtMinute1({ 'alice/phone': { limits: { ...DEFAULT_LIMITS, rate: RATE } } }, 0)).toBe(toTimeMs(0));
  });
});

describe('listKnownAlerts', () => {
  const aGroup = () => new FlushedGroup({ 'alice/ntfy': {}, 'alice/slack': {} }).fire('a', 'b').at(2);

  function listKnown(group: FlushedGroup): string[] {
    const context = { ...group.createContext(), acknowledgements: null };
    return listKnownAlerts(context, 'alice', context.members).map(({ fingerprint }) => fingerprint);
  }

  it("returns none if the person's records are lost", () => {
    expect(listKnown(aGroup())).toEqual([]);
  });

  it("doesn't take a notification from before the clock was set back for the latest", () => {
    const aRecord = (atMs: number, firing: string[]) => ({
      ...NO_RECORD,
      lastNotified: { sequence: atMs, atMs, firing, resolved: [] },
    });
    const group = aGroup();
    group.records.set('alice/ntfy/0', aRecord(toTimeMs(60), ['a', 'b']));
    group.records.set('alice/slack/0', aRecord(toTimeMs(1), ['a']));
    expect(listKnown(group)).toEqual(['a']);
  });
});
