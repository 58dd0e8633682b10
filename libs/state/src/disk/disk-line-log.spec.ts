import { randomRuns } from '@tocsin/common/testing/random-runs';
import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { DiskLineLog } from './disk-line-log';
import type { LargeTable } from './disk-table';

/** A table whose writes are committed immediately. */
class FakeTable implements LargeTable {
  readonly values = new Map<string, string>();
  puts = 0;

  async read(): Promise<[]> {
    return [];
  }
  put(key: string, value: string): void {
    this.puts++;
    this.values.set(key, value);
  }
  remove(key: string): void {
    this.values.delete(key);
  }
  *entries(): Iterable<{ key: string; value: string }> {
    for (const key of [...this.values.keys()].sort()) yield { key, value: this.values.get(key) ?? '' };
  }
  get lines(): number {
    return [...this.values.values()].reduce((sum, value) => sum + value.split('\n').length, 0);
  }

  setAside(): void {}
}

function open(table: FakeTable, current: ReadonlyMap<string, string>): DiskLineLog {
  const store = { largeTable: () => table, beforeCommit: (write: () => void) => write() };
  return new DiskLineLog(store, 'log', (fingerprint) => current.get(fingerprint) ?? null);
}

const names = (count: number, prefix = 'f'): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${index}`);

describe('DiskLineLog', () => {
  it('writes the lines of one commit together', () => {
    const table = new FakeTable();
    const current = new Map(names(256).map((name) => [name, 'x'.repeat(40)]));
    open(table, current).write([...current.keys()]);
    expect(table.puts).toBe(1);
  });

  it('encodes a text once for each write, even if that write compacts the log', () => {
    const table = new FakeTable();
    const current = new Map(['a', ...names(3)].map((name) => [name, 'text']));
    const getText = vi.spyOn(current, 'get');
    const log = open(table, current);
    log.write(['a', ...names(3)]);
    log.write(['a']);
    getText.mockClear();
    log.write(names(3));
    expect(getText.mock.calls.flat()).toEqual(names(3));
    expect(table.lines).toBe(4);
  });

  it('cuts long lines into records', () => {
    const table = new FakeTable();
    const current = new Map(names(256).map((name) => [name, 'x'.repeat(900)]));
    open(table, current).write([...current.keys()]);
    expect(Math.max(...[...table.values.values()].map(({ length }) => length))).toBeLessThan(20_000);
    expect(new Map(open(table, current).load())).toEqual(current);
  });

  it('distinguishes names with any characters', () => {
    const table = new FakeTable();
    const current = new Map(['a b', 'a%20b', 'a', '%', '100%\n', 'ü 日'].map((name) => [name, `of ${name.length}`]));
    open(table, current).write([...current.keys(), 'a']);
    expect(new Map(open(table, current).load())).toEqual(current);
  });

  it('writes nothing about a removed name whose last record is removed', () => {
    const table = new FakeTable();
    const current = new Map([['a', 'here']]);
    const log = open(table, current);
    log.write(['a']);
    current.delete('a');
    log.write(['a']);
    expect([table.puts, table.values.size]).toEqual([1, 0]);
  });

  it('does not load a removed name that older records still contain', () => {
    const table = new FakeTable();
    const current = new Map(names(9).map((name) => [name, 'first']));
    const log = open(table, current);
    log.write([...current.keys()]);
    current.delete('f0');
    log.write(['f0']);
    expect([...new Map(open(table, current).load()).keys()]).toEqual(names(9).slice(1));
  });

  it('keeps almost nothing on disk after names were added and removed', () => {
    const table = new FakeTable();
    const current = new Map([['stays', 'here']]);
    const log = open(table, current);
    log.write(['stays']);
    for (let round = 0; round < 200; round++) {
      const guests = names(10, `round${round}-`);
      for (const text of ['comes', 'changes']) {
        for (const name of guests) current.set(name, text);
        log.write(guests);
      }
      for (const name of guests) current.delete(name);
      log.write(guests);
    }
    expect(table.lines).toBeLessThan(100);
    expect(new Map(open(table, current).load())).toEqual(current);
  });

  it('needs at most a few lines per name, however often they are written', () => {
    const table = new FakeTable();
    const current = new Map(names(1_000).map((name) => [name, 'quiet']));
    const log = open(table, current);
    log.write([...current.keys()]);
    for (let round = 0; round < 2_000; round++) {
      const busy = names(10, 'f').map((name) => name + String(round % 7));
      for (const name of busy) current.set(name, `round ${round}`);
      log.write(busy);
    }
    expect(table.lines).toBeLessThan(3.5 * current.size);
    expect(new Map(open(table, current).load())).toEqual(current);
  });

  it('loads the last texts after any sequence of writes, drops and restarts', () => {
    const step = fc.record({
      kind: fc.constantFrom('set', 'set', 'set', 'remove', 'remove', 'drop', 'reopen'),
      names: fc.uniqueArray(fc.constantFrom(...names(7)), { minLength: 1, maxLength: 4 }),
    });
    fc.assert(
      fc.property(fc.array(step, { minLength: 20, maxLength: 120 }), (steps) => {
        const table = new FakeTable();
        const current = new Map<string, string>();
        const dropped = new Set<string>();
        let log = open(table, current);
        steps.forEach((step, index) => {
          if (step.kind === 'reopen') {
            log = open(table, current);
            // Readers drop the same names again.
            for (const name of new Map(log.load()).keys()) if (dropped.has(name)) log.drop(name);
            return;
          }
          for (const name of step.names) {
            if (step.kind === 'set') current.set(name, `${name} at ${index}`);
            else current.delete(name);
            if (step.kind === 'drop') dropped.add(name);
            else dropped.delete(name);
          }
          if (step.kind === 'drop') step.names.forEach((name) => log.drop(name));
          else log.write(step.names);
          const loaded = new Map(open(table, current).load());
          for (const name of dropped) loaded.delete(name);
          expect(loaded).toEqual(current);
        });
      }),
      { numRuns: randomRuns(1_000) },
    );
  });
});
