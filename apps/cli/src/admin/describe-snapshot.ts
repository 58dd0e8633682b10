import type { SnapshotSummary } from '@tocsin/state/backup/snapshot-stream';

/** The kinds of snapshot entries that the summary shows, with their display names. */
const NAMES_BY_KIND = [
  ['alert', 'Alerts'],
  ['row', 'Silences, acknowledgements, and other records'],
  ['rule-group', 'Rule groups, including built-in ones'],
  ['pushed-group', 'Groups of pushed metrics'],
] as const;

/** Returns indented lines that say what a snapshot contains. */
export function describeSnapshot({ countsByKind }: SnapshotSummary): string {
  return NAMES_BY_KIND.map(([kind, name]) => `  ${name}: ${countsByKind.get(kind) ?? 0}\n`).join('');
}
