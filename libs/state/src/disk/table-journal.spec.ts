import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { randomRuns } from '@tocsin/common/testing/random-runs';
import { testFolder } from '@tocsin/common/testing/test-folder';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { JournalProcess } from '../testing/journal-process';

const TABLE = 'rows';

/** Writes texts, or removes rows where the text is null. Returns whether the journal has acknowledged them. */
function write({ journal }: JournalProcess, texts: Readonly<Record<string, string | null>>): Promise<boolean> {
  const table = journal.textTable(TABLE);
  for (const [key, text] of Object.entries(texts)) {
    if (text === null) table.remove(key);
    else table.put(key, text);
  }
  return journal.committed().then(
    () => true,
    () => false,
  );
}

function rows({ journal }: JournalProcess): Record<string, string> {
  return Object.fromEntries(Array.from(journal.textTable(TABLE).entries(), ({ key, value }) => [key, value]));
}

describe('TableJournal', () => {
  const change = fc.record({ id: fc.constantFrom('a', 'b', 'c'), isRemoved: fc.boolean() });
  const step = fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({ kind: fc.constant('write' as const), changes: fc.array(change, { minLength: 1 }) }),
    },
    { weight: 2, arbitrary: fc.record({ kind: fc.constant('wait' as const) }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('kill' as const) }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('fill' as const), isFull: fc.boolean() }) },
  );

  it('has every acknowledged change after a kill, also if the disk was full meanwhile', async () => {
    const property = fc.asyncProperty(fc.array(step, { maxLength: 40 }), async (steps) => {
      let process = new JournalProcess(TABLE);
      /** What each row may be: the last acknowledged text, or a later one. */
      const allowed: Record<string, (string | null)[]> = { a: [null], b: [null], c: [null] };
      for (const [at, one] of [...steps, { kind: 'kill' as const }].entries()) {
        if (one.kind === 'wait') await process.clock.advance(1_000);
        if (one.kind === 'fill') process.disk.isFull = one.isFull;
        if (one.kind === 'write') {
          const texts = Object.fromEntries(
            one.changes.map(({ id, isRemoved }) => [id, isRemoved ? null : `text ${at}`]),
          );
          const isStored = await write(process, texts);
          for (const [id, text] of Object.entries(texts)) {
            if (isStored) allowed[id] = [text];
            else allowed[id]!.push(text);
          }
        }
        if (one.kind !== 'kill') continue;
        process = await process.kill();
        const found = rows(process);
        for (const [id, texts] of Object.entries(allowed)) {
          const text = found[id] ?? null;
          expect(texts).toContain(text);
          allowed[id] = [text];
        }
      }
      await process.close();
    });
    await fc.assert(property, { numRuns: randomRuns(300) });
  });

  it('has all writes before the byte where its file was cut, each as a whole, and takes new ones', async () => {
    const whole = new JournalProcess(TABLE);
    const writes = [
      { a: 'A', b: 'B' },
      { c: 'C', d: 'D' },
      { e: 'E\n', f: 'é' },
    ];
    const ends: number[] = [];
    for (const texts of writes) {
      await write(whole, texts);
      ends.push(Math.max(...whole.files.map((path) => readFileSync(path).length)));
    }
    const file = whole.files.find((path) => readFileSync(path).length > 0)!;
    const bytes = readFileSync(file);
    await whole.close();
    for (let length = 0; length <= bytes.length; length++) {
      const folder = testFolder();
      writeFileSync(join(folder, basename(file)), bytes.subarray(0, length));
      const before = Object.assign({}, ...writes.filter((_, at) => ends[at]! <= length)) as Record<string, string>;
      const cut = new JournalProcess(TABLE, folder);
      expect(rows(cut)).toEqual(before);
      await write(cut, { new: 'new' });
      const after = await cut.kill();
      expect(rows(after)).toEqual({ ...before, new: 'new' });
      await after.close();
    }
  });

  it('empties its files when the changes are in the table', async () => {
    const process = new JournalProcess(TABLE);
    await write(process, { a: 'A' });
    expect(process.disk.rows()).toEqual([]);
    await process.clock.advance(1_000);
    expect(process.disk.rows()).toEqual([['a', 'A']]);
    expect(process.files.map((path) => readFileSync(path).length)).toEqual([0, 0]);
    await process.close();
  });

  it('moves changes to the table when it is closed, and later ones at once', async () => {
    const folder = testFolder();
    const process = new JournalProcess(TABLE, folder);
    await write(process, { a: 'A' });
    await process.journal.close();
    expect(process.disk.rows()).toEqual([['a', 'A']]);
    expect(await write(process, { b: 'B' })).toBe(true);
    expect(process.disk.rows()).toEqual([
      ['a', 'A'],
      ['b', 'B'],
    ]);
  });
});
