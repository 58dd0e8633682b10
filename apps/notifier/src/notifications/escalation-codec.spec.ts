import { describe, expect, it } from 'vitest';
import type { Escalation } from './escalation';
import { fromStoredEscalation, storedEscalation, toStoredEscalation } from './escalation-codec';

const accepted = (atMs: number) => ({ atMs, outcome: { kind: 'accepted' } }) as const;
const progress = { startMs: 100, step: { afterMs: 600, atMs: 700 } };
const pages = { alice: accepted(100), bob: accepted(700) };

describe('a stored escalation', () => {
  it.each<Escalation>([
    { ...progress, pages },
    { ...progress, pages, pausedSinceMs: 800 },
    { ...progress, pages: { alice: { ...accepted(100), unpaged: ['a'] } } },
    { ...progress, pages: { alice: { atMs: 100, outcome: null } }, unreachedMs: 160 },
  ])('is read as it was written: %#', (escalation) => {
    const stored = toStoredEscalation(escalation);
    expect(storedEscalation(stored)).toBeNull();
    expect(fromStoredEscalation(stored)).toEqual(escalation);
  });
});

describe('an escalation that version 0.3 has stored', () => {
  const run = { ...progress, calls: pages };
  const first = { startsAtMs: 70, sinceMs: 100 };

  it('continues', () => {
    expect(fromStoredEscalation({ alerts: { first }, run })).toEqual({ ...progress, pages });
  });

  it('still pages whoever it had held a page back for', () => {
    const alerts = { first, second: { startsAtMs: 290, sinceMs: 300 } };
    expect(fromStoredEscalation({ alerts, run })?.pages).toEqual({ bob: pages.bob });
  });

  it('is paused since its last alert resolved', () => {
    const alerts = { first: { ...first, goneMs: 900 }, second: { ...first, isAcknowledged: true } } as const;
    expect(fromStoredEscalation({ alerts, run })?.pausedSinceMs).toBe(900);
  });

  it('has ended if everything was acknowledged', () => {
    expect(fromStoredEscalation({ alerts: { first: { ...first, isAcknowledged: true } }, run: null })).toBeNull();
  });
});
