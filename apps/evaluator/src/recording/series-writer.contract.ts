import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { SeriesSample, SeriesWriter } from './series-writer';

export interface WriterSetup {
  readonly writer: Required<SeriesWriter>;
  /** Written values of the series with this name, in order. */
  values(name: string): SeriesSample['value'][];
  /** Rejects all further samples. */
  reject(reason: string): void;
  tearDown(): Promise<void>;
}

/** The behaviour of every `SeriesWriter`. */
export function seriesWriterContract(name: string, setUp: () => Promise<WriterSetup>): void {
  describe(name, () => {
    let setup: WriterSetup;
    beforeEach(async () => {
      setup = await setUp();
    });
    afterEach(() => setup.tearDown());

    const write = (value: number, mode: 'queued' | 'written') => {
      const samples = [{ labels: { __name__: 'a' }, value, atMs: value * 1_000 }];
      return setup.writer.write(
        { groupId: 'g', rules: [{ ruleId: 'r', samples }] },
        mode,
        new AbortController().signal,
      );
    };

    it('writes samples in order, and before it resolves in mode "written"', async () => {
      expect(await write(1, 'queued')).toEqual({ kind: 'accepted' });
      expect(await write(2, 'written')).toEqual({ kind: 'accepted' });
      expect(setup.values('a')).toEqual([1, 2]);
    });

    it('returns a rejection in mode "written"', async () => {
      setup.reject('too old');
      expect(await write(1, 'written')).toEqual({
        kind: 'failed',
        reasons: new Map([['r', expect.stringContaining('too old')]]),
      });
    });

    it('returns a later rejection once, and for its rule only', async () => {
      setup.reject('too old');
      expect(await write(1, 'queued')).toEqual({ kind: 'accepted' });
      expect(setup.writer.takeRejection('g', 'other')).toBeNull();
      await expect.poll(() => setup.writer.takeRejection('g', 'r')).toContain('too old');
      expect(setup.writer.takeRejection('g', 'r')).toBeNull();
    });
  });
}
