import { describe, expect, it } from 'vitest';
import { carryOverAcknowledgements, type GroupAcknowledgements } from '../acknowledgements/acknowledgement';

function aRow(groupId: string, by: string, atMs: number, fingerprints: readonly string[]): GroupAcknowledgements {
  const alerts = Object.fromEntries(fingerprints.map((fingerprint) => [fingerprint, 1]));
  return { groupId, changedAtMs: atMs, acknowledgements: [{ by, atMs, note: '', untilMs: null, alerts }] };
}

describe('carryOverAcknowledgements', () => {
  const fingerprints = Array.from({ length: 10_000 }, (_, at) => `alert-${at}`);

  it('merges 10,000 groups as one change', () => {
    const sources = fingerprints.map((one) => ({ row: aRow(one, 'alice', 10, [one]), alerts: new Set([one]) }));
    const merged = carryOverAcknowledgements('all', null, sources);
    expect(merged?.acknowledgements).toHaveLength(10_000);
    expect(merged?.changedAtMs).toBe(10);
    expect(carryOverAcknowledgements('all', merged, sources)).toBeNull();
  });

  it('splits a group into 10,000', () => {
    const row = aRow('all', 'alice', 10, fingerprints);
    const parts = fingerprints.map((one) => carryOverAcknowledgements(one, null, [{ row, alerts: new Set([one]) }]));
    expect(parts).toEqual(fingerprints.map((one) => aRow(one, 'alice', 10, [one])));
  });

  it('takes the latest change to each alert', () => {
    const rows = [aRow('x', 'carol', 30, ['a']), aRow('y', 'bob', 20, ['a', 'b']), aRow('z', 'dave', 5, ['c'])];
    const sources = rows.map((row) => ({ row, alerts: new Set(['a', 'b', 'c']) }));
    const merged = carryOverAcknowledgements('all', aRow('all', 'alice', 10, ['b', 'c']), sources);
    const owners = merged?.acknowledgements.map(({ by, alerts }) => `${by}: ${Object.keys(alerts).join()}`);
    expect(owners?.sort()).toEqual(['alice: c', 'bob: b', 'carol: a']);
  });

  it('changes nothing without sources', () => {
    expect(carryOverAcknowledgements('all', null, [])).toBeNull();
  });
});
