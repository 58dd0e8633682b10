import { readdirSync } from 'node:fs';

/** The first version whose whole state later versions must read. */
const FIRST_RELEASE = '0.5.0';

const compareVersions = new Intl.Collator('en', { numeric: true }).compare;

/** The released versions, newest first. Each has recorded its state in this directory. */
export const RELEASES: readonly string[] = readdirSync(new URL('.', import.meta.url), { withFileTypes: true })
  .filter((entry) => entry.isDirectory() && compareVersions(entry.name, FIRST_RELEASE) >= 0)
  .map(({ name }) => name)
  .sort((a, b) => compareVersions(b, a));
