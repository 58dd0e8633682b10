import { describe, expect, it } from 'vitest';
import type { StoredText } from './stored-text.store';

/** Every implementation of `StoredText` must pass this. `open` opens another one on the same data. */
export function describeStoredText(name: string, open: () => StoredText): void {
  describe(`StoredText, ${name}`, () => {
    it('is null before the first write', async () => {
      expect(await open().read()).toBeNull();
    });

    it('shares the last text with other instances', async () => {
      await open().write('begun');
      await open().write('done');
      expect(await open().read()).toBe('done');
    });

    it('keeps the first text, also of instances that start together', async () => {
      const texts = await Promise.all(['one', 'two', 'three'].map((text) => open().keepFirst(text)));
      expect(new Set([...texts, await open().keepFirst('four')]).size).toBe(1);
    });
  });
}
