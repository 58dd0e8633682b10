import { describe, expect, it } from 'vitest';
import type { ActionLink } from './action-links';
import { LinkLimit } from './link-limit';

const LINK = { action: 'acknowledge', receiver: 'alice', alerts: { id: 'a', startedByMs: 0 } } as const;

describe('LinkLimit', () => {
  it.each<[string, Partial<ActionLink>, number, boolean]>([
    ['rejects the same link', {}, 3_599_000, false],
    ['admits the same link an hour later', {}, 3_600_000, true],
    ["admits another receiver's link", { receiver: 'bob' }, 0, true],
    ['admits a link for other alerts', { alerts: { id: 'b', startedByMs: 0 } }, 0, true],
    ['admits the link that silences', { action: 'silence' }, 0, true],
  ])('after five uses, %s', (_, changes, nowMs, expected) => {
    const limit = new LinkLimit();
    for (let count = 0; count < 5; count++) expect(limit.take(LINK, 0)).toBe(true);
    expect(limit.take({ ...LINK, ...changes }, nowMs)).toBe(expected);
  });
});
