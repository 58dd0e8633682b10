import { describe, expect, it } from 'vitest';
import { LinkLimit, type LinkUse } from './link-limit';

const USE: LinkUse = { action: 'acknowledge', groupId: 'g', by: 'alice', alerts: [{ fingerprint: 'a' }] };

describe('LinkLimit', () => {
  it.each<[string, Partial<LinkUse>, number, boolean]>([
    ['rejects the same link', {}, 3_599_000, false],
    ['admits the same link an hour later', {}, 3_600_000, true],
    ["admits another receiver's link", { by: 'bob' }, 0, true],
    ['admits a link for other alerts', { alerts: [{ fingerprint: 'b' }] }, 0, true],
    ['admits the link that silences', { action: 'silence' }, 0, true],
  ])('after five uses, %s', (_, changes, nowMs, expected) => {
    const limit = new LinkLimit();
    for (let count = 0; count < 5; count++) expect(limit.take(USE, 0)).toBe(true);
    expect(limit.take({ ...USE, ...changes }, nowMs)).toBe(expected);
  });
});
