import type { DatasourceResult } from '../datasource/datasource';
import { vector } from '../datasource/fake-datasource';

const MINUTE = 60_000;

/** The result of a query at each minute: `#` one series, `.` empty, `!` failed, `?` incomplete. */
export function queryTrace(text: string): (expr: string, atMs: number) => DatasourceResult {
  return (_, atMs) => {
    switch (text[atMs / MINUTE]) {
      case '#':
        return vector({ host: 'a' });
      case '!':
        return { kind: 'failed', reason: 'datasource unavailable' };
      case '?':
        return { kind: 'vector', samples: [], isComplete: false, warnings: [] };
      default:
        return vector();
    }
  };
}
