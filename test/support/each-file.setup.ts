import { testSeed } from '@tocsin/common/testing/random-runs';
import fc from 'fast-check';
import { afterAll, expect } from 'vitest';

// A property that fails prints the seed.
fc.configureGlobal({ seed: testSeed() });

const { setTimeout } = globalThis;

/** Test files share a process: if one left a fake timer behind, tests of the next would wait forever. */
afterAll(() => {
  const isReal = globalThis.setTimeout === setTimeout;
  globalThis.setTimeout = setTimeout;
  expect(isReal, 'this file left a fake `setTimeout` behind').toBe(true);
});
