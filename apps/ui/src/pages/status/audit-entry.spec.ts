import { describe, expect, it } from 'vitest';
import { describeAuditEntry } from './audit-entry';

describe('describeAuditEntry', () => {
  it.each([
    ['alice', '', 'alice'],
    ['', '', 'Anonymous'],
    ['', 'ann', 'ann (unverified)'],
    ['', 'Doe, Jane', 'Doe, Jane (unverified)'],
    ['ci', 'ann', 'ci, as ann'],
  ])('credits the login "%s" with the name "%s" to %s', (login, name, who) => {
    const change = 'acknowledged DiskFull';
    const entry = name === '' ? { summary: change } : { summary: 'any wording', given: { name, change } };
    expect(describeAuditEntry({ login, ...entry })).toEqual({ who, what: change });
  });
});
