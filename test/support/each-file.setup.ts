import { testSeed } from '@tocsin/common/testing/random-runs';
import { loadLabelHash } from '@tocsin/labels/label-hash';
import fc from 'fast-check';
import { afterAll, expect } from 'vitest';
import { takeUnhandledErrorLines } from './process';

// A property that fails prints the seed.
fc.configureGlobal({ seed: testSeed() });

// `DispatchModule` does this for a notifier, but many tests use its parts without it.
await loadLabelHash();

const { setTimeout } = globalThis;

/** Test files share a process: if one left a fake timer behind, tests of the next would wait forever. */
afterAll(() => {
  const isReal = globalThis.setTimeout === setTimeout;
  globalThis.setTimeout = setTimeout;
  expect(isReal, 'this file left a fake `setTimeout` behind').toBe(true);
});

/** Vitest fails on an unhandled rejection in this process. The built program survives one, and only logs it. */
afterAll(() => {
  expect(takeUnhandledErrorLines(), 'a program that this file started had an unhandled error').toEqual([]);
});
