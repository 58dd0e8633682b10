import { describe, expect, it } from 'vitest';
import { type ImportProgressStore } from './import-progress';

/** Every implementation of `ImportProgressStore` must pass this. `open` opens another one on the same data. */
export function describeImportProgress(name: string, open: () => ImportProgressStore): void {
  describe(`ImportProgressStore, ${name}`, () => {
    it('returns no before the first write', async () => {
      expect(await open().read()).toBe('no');
    });

    it.each(['begun', 'done'] as const)('shares %s with other instances', async (state) => {
      await open().write(state);
      expect(await open().read()).toBe(state);
    });

    it('keeps the last state', async () => {
      const store = open();
      await store.write('begun');
      await store.write('done');
      expect(await store.read()).toBe('done');
    });
  });
}
