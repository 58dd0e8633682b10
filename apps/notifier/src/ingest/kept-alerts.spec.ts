import type { Alert } from '@tocsin/labels/alert';
import { describe, expect, it } from 'vitest';
import { anAlertWith } from '../app/testing/an-alert';
import { KeptAlerts } from './kept-alerts';

const NOW_MS = 100_000;

const message = (alertname: string, id = 0, changes: Partial<Alert> = {}): Alert =>
  anAlertWith({ alertname, id: String(id) }, { updatedAtMs: NOW_MS, endsAtMs: 2 * NOW_MS, ...changes });
const hundred = (alertname: string, changes: Partial<Alert> = {}): Alert[] =>
  Array.from({ length: 100 }, (_, id) => message(alertname, id, changes));

/** By default, has room for about ten new alerts. */
function setUp(stored: readonly Alert[] = [], maxBytes = 10_000) {
  const view = new Map(stored.map((alert) => [alert.fingerprint, { ...alert, version: 1, settledIn: [] }]));
  const kept = new KeptAlerts(view, ({ labels }) => [labels['team'] ?? 'default'], maxBytes);
  const add = (alert: Alert) => kept.add(alert, { sender: 'a', atMs: alert.updatedAtMs }, NOW_MS);
  return { kept, add, list: () => kept.listBatches().flatMap(({ alerts }) => alerts) };
}

describe('KeptAlerts', () => {
  it('keeps the latest message of each alert, in the order of their first arrival', () => {
    const { kept, add } = setUp();
    const at = (alertname: string, updatedAtMs: number) => message(alertname, 0, { updatedAtMs });
    for (const alert of [at('A', 1_000), at('B', 2_000), at('A', 4_000), at('A', 3_000)]) add(alert);
    kept.removeIfSuperseded(at('A', 3_000), NOW_MS);
    expect(kept.listBatches()).toEqual([
      { sender: 'a', atMs: 1_000, alerts: [at('A', 4_000)] },
      { sender: 'a', atMs: 2_000, alerts: [at('B', 2_000)] },
    ]);
  });

  it.each([{}, { annotations: { value: '2' } }])(
    'has room for new alerts and resolutions after resends with %j',
    (texts) => {
      const { add, list } = setUp(hundred('A'));
      expect(hundred('A', texts).every(add)).toBe(true);
      expect(add(message('A', 100))).toBe(true);
      expect(hundred('A', { endsAtMs: NOW_MS, annotations: { value: '0' } }).every(add)).toBe(true);
      expect(list().filter(({ endsAtMs }) => endsAtMs === NOW_MS)).toHaveLength(100);
      expect(list().filter(({ annotations }) => 'value' in annotations).length).toBeLessThan(10);
    },
  );

  it('limits a flood without dropping other names, and frees its memory afterward', () => {
    const { kept, add } = setUp();
    const accepted = hundred('Flood').filter(add);
    expect(accepted.length).toBeLessThan(10);
    expect(add(message('Other'))).toBe(true);
    for (const alert of [...accepted, message('Other')]) kept.removeIfSuperseded(alert, NOW_MS);
    expect(hundred('Storm').filter(add)).toHaveLength(accepted.length);
  });

  it("keeps another receiver's alert that has the name of a flood", () => {
    const { add } = setUp([], 80_000);
    expect(hundred('Flood').every(add)).toBe(false);
    expect(add(anAlertWith({ alertname: 'Flood', team: 'shop' }, { endsAtMs: 2 * NOW_MS }))).toBe(true);
  });

  it.each([{ value: '0' }, { continuedBy: { alertname: 'B' } }])('keeps %j of a resolution', (details) => {
    const { add, list } = setUp([message('A')]);
    const resolved = message('A', 0, { endsAtMs: NOW_MS, resolution: { because: 'no-result', ...details } });
    add(resolved);
    expect(list()).toEqual([resolved]);
  });

  it('resolves a kept alert even if the texts of its resolution are too large', () => {
    const { add, list } = setUp();
    add(message('A'));
    add(message('A', 0, { endsAtMs: NOW_MS, annotations: { text: 'x'.repeat(20_000) } }));
    expect(list()).toEqual([message('A', 0, { endsAtMs: NOW_MS })]);
  });
});
