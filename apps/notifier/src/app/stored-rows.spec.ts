import { describe, expect, it } from 'vitest';
import { ENDED_SESSIONS } from '../admin/login/ended-session';
import { FAILED_REQUESTS } from '../dispatch/failed-requests/failed-request';
import { SENDERS } from '../ingest/senders/sender-store';
import { ACKNOWLEDGEMENTS } from '../on-call/acknowledgements/acknowledgement';
import { LINKED_ALERTS } from '../on-call/actions/linked-alerts';
import { REPLACED_LINK_KEY } from '../on-call/actions/replaced-link-key';
import { HANDOFFS } from '../on-call/shifts/handoff';
import { OVERRIDES } from '../on-call/shifts/live-override';
import { IMPORT_HOLD } from '../storage/notifications/import-hold';
import { DELETED_ROWS } from '../storage/shared-rows/deleted-row';
import { decodeRow, type RowKind } from '../storage/shared-rows/row-store';
import { expireSilence, planSilence } from '../suppression/silences/change-silence';
import { SILENCES } from '../suppression/silences/silence-store';

const changedAtMs = 1;
const silence = {
  sets: [[['a', '=', 'b']]],
  startsAtMs: 1,
  endsAtMs: 9_000,
  updatedAtMs: 1,
  createdBy: 'a',
  comment: '',
  annotations: {},
};
const request = { messageId: 'm', body: '', totalBytes: 0, isTruncated: false, isRedacted: false };
const shift = { schedule: 's', person: 'a', startMs: 1, changedAtMs };

const load = <Row>(kind: RowKind<Row>, stored: object) => decodeRow(kind, 'id', `7 ${JSON.stringify(stored)}`);

/** Returns a test case whose `rewrite` loads a row, passes it through `corrected`, and stores it again. */
function toCase<Row>(kind: RowKind<Row>, fields: object) {
  const rewrite = (stored: object) => kind.encode(kind.corrected(load(kind, stored), { fromMs: 2, byMs: 0 }));
  return { table: kind.table, fields, rewrite };
}

describe('a row with a field of a newer version', () => {
  it.each([
    toCase(ACKNOWLEDGEMENTS, { by: 'a', atMs: 1, note: '', untilMs: null, alerts: { f: 1 }, changedAtMs }),
    toCase(DELETED_ROWS, { deletedAtMs: 1, changedAtMs }),
    toCase(ENDED_SESSIONS, { login: 'a', changedAtMs }),
    toCase(FAILED_REQUESTS, { groupId: 'g', integration: 'i', sequence: 1, request, changedAtMs }),
    toCase(HANDOFFS, shift),
    toCase(IMPORT_HOLD, { importedAtMs: 1, sinceMs: 1 }),
    toCase(LINKED_ALERTS, { fingerprints: ['f'], changedAtMs }),
    toCase(OVERRIDES, { ...shift, insteadOf: null, endMs: 9, by: 'a', note: '', createdAtMs: 1 }),
    toCase(REPLACED_LINK_KEY, { key: 'k', changedAtMs }),
    toCase(SENDERS, { lastAlertMs: 1, repeated: null }),
    toCase(SILENCES, silence),
  ])('is written back unchanged in $table', ({ fields, rewrite }) => {
    const stored = { v: 1, ...fields, ticket: 'OPS-1' };
    expect(JSON.parse(rewrite(stored))).toEqual(stored);
  });

  it('keeps the field when a silence is edited or expired', () => {
    const known = load(SILENCES, { ...silence, ticket: 'OPS-1' });
    const edited = planSilence({ ...load(SILENCES, silence), comment: 'new' }, known, 'other', 2).silence;
    expect(edited).toMatchObject({ id: 'id', comment: 'new', ticket: 'OPS-1' });
    expect(expireSilence(known, 2)).toMatchObject({ endsAtMs: 2, ticket: 'OPS-1' });
  });
});
