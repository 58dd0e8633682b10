import { describe, expect, it } from 'vitest';
import type { LinkKeyStore } from './link-key.store';

/** Every implementation of `LinkKeyStore` must pass this. `open` opens another one on the same data. */
export function describeLinkKeyStore(name: string, open: () => LinkKeyStore): void {
  describe(`LinkKeyStore, ${name}`, () => {
    it('keeps the first key, for all notifiers', async () => {
      expect(await open().keepFirst('one')).toBe('one');
      expect(await open().keepFirst('two')).toBe('one');
    });

    it('gives the same key to notifiers that start together', async () => {
      const keys = await Promise.all(['one', 'two', 'three'].map((key) => open().keepFirst(key)));
      expect(new Set(keys).size).toBe(1);
    });
  });
}
