/**
 * Returns the URL of a worker's bundle. The build puts bundles next to the program (`scripts/lib/workers.mjs`); tests
 * put them elsewhere (`vitest.config.ts`).
 */
export function getWorkerUrl(name: string): URL {
  return new URL(`${name}.cjs`, import.meta.url);
}
