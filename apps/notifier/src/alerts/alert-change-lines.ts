import { ROW_LINES, type SharedTable } from '../shared-rows/row-store';
import type { StreamedChange } from './alert-replica';

/** One line of an entry in the change stream, as the Redis commands `commitAlerts` and `writeRows` write it. A stored alert or
 *  row itself is not in it. */
export type ChangeLine =
  | { kind: 'store'; fingerprint: string }
  | { kind: 'touch'; fingerprint: string; version: number; endsAtMs: number; updatedAtMs: number }
  | Extract<StreamedChange, { kind: 'settle' | 'forget' }>
  | RowLine;

export interface RowLine {
  readonly kind: 'row stored' | 'row deleted';
  readonly table: SharedTable;
  readonly id: string;
}

const ROW_KINDS = new Map(
  (Object.keys(ROW_LINES) as SharedTable[]).flatMap((table): [string, Omit<RowLine, 'id'>][] => [
    [ROW_LINES[table].stored, { kind: 'row stored', table }],
    [ROW_LINES[table].deleted, { kind: 'row deleted', table }],
  ]),
);

/** Ignores lines of unknown kinds: a newer version may write them. */
export function parseChangeLines(text: string): ChangeLine[] {
  return text.split('\n').flatMap((line) => parseLine(line.split(' ')) ?? []);
}

function parseLine([kind = '', name = '', first = '', second = '', third = '']: readonly string[]): ChangeLine | null {
  switch (kind) {
    case 's':
      return { kind: 'store', fingerprint: name };
    case 't':
      return {
        kind: 'touch',
        fingerprint: name,
        version: Number(first),
        endsAtMs: Number(second),
        updatedAtMs: Number(third),
      };
    case 'd':
      return { kind: 'settle', fingerprint: name, version: Number(first), groupId: second };
    case 'f':
      return { kind: 'forget', fingerprint: name };
    default: {
      const row = ROW_KINDS.get(kind);
      return row === undefined ? null : { ...row, id: name };
    }
  }
}
