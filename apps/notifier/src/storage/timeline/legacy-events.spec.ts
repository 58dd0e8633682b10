import { describe, expect, it } from 'vitest';
import { decodeEvent } from './timeline-store';

const ID = '413a8259-0000-4000-8000-000000000001';

describe('an event of 0.6.0', () => {
  it.each([
    ['attempt', 'attempt to notify db by webhook failed: dial failed: EOF', {}, { error: 'dial failed: EOF' }],
    ['failed', 'notification to db by email failed (first notification): 550', {}, { error: '550' }],
    ['delivered', 'would have notified db by email (first notification): 1 firing', {}, { isShadow: true }],
    ['verdict', 'ann was paged at 03:00; no escalation steps are left (UTC)', {}, { hasNoStepsLeft: true }],
    [
      'verdict',
      `silenced by ${ID} (system:ci: deploy: v2)`,
      {},
      { cause: { kind: 'silence', silences: [{ id: ID, createdBy: 'system:ci', comment: 'deploy: v2' }] } },
    ],
    ['verdict', `silenced by ${ID} (ann: rack move), ${ID} (bob: noise)`, {}, {}],
    [
      'system',
      'notifier a started; none was running since 1970-01-01T00:00:01.000Z',
      { notifier: 'started' },
      { downSinceMs: 1_000 },
    ],
  ])('of the kind %s gets the facts of "%s"', (kind, message, detail, facts) => {
    expect(decodeEvent(JSON.stringify({ atMs: 0, kind, message, detail }))?.detail).toEqual({ ...detail, ...facts });
  });

  it.each([
    ['its series is gone', true],
    ['the labels of its rule were changed', true],
    ['its sender did not send it again before resolve_timeout had passed', true],
    ['its rule has no result for it any more', undefined],
  ])('says whether the end "%s" was inferred', (reason, isEndInferred) => {
    const line = JSON.stringify({ atMs: 0, kind: 'received', message: '', detail: { alerts: [{ reason }] } });
    expect(decodeEvent(line)?.detail).toEqual({ alerts: [{ reason, isEndInferred }] });
  });
});
