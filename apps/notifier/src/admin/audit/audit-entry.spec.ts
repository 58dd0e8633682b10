import { describe, expect, it } from 'vitest';
import { countEntries, encodeEvent } from '../../storage/timeline/timeline-store';
import { describeSavedSilence } from '../../suppression/silences/silence-audit';
import { limitFields, toAuditEvent } from './audit-entry';

describe('an audit entry', () => {
  it.each(['x', '"', '\u0001x', '\ud800', '😀'])('takes at most six places if every field repeats %j', (unit) => {
    const text = unit.repeat(10_000);
    const limited = limitFields({ login: text, via: 'link' }, { action: 'retry', id: text, summary: text });
    expect(countEntries(encodeEvent(toAuditEvent(limited, Date.UTC(2030), 'key')))).toBeLessThanOrEqual(6);
    for (const field of [limited.login, limited.id, limited.summary]) expect(field).toMatch(/\d+ characters cut/);
  });

  it('keeps the end of a silence, and both ends of its long comment and matchers', () => {
    const matcherSets = [[{ name: 'alertname', op: '=~', value: `${'Harmless|'.repeat(500)}.+` } as const]];
    const comment = `OPS-1 ${'and so on '.repeat(500)}OPS-2`;
    const silence = { id: 'a', matcherSets, endsAtMs: Date.UTC(2030), createdBy: 'eve', comment, annotations: {} };
    const { summary } = limitFields({ login: 'eve', via: 'proxy' }, describeSavedSilence(silence, ''));
    expect(summary).toMatch(/^silenced until 2030-01-01T00:00:00Z, with the comment "OPS-1 .* cut ….*OPS-2": /);
    expect(summary).toMatch(/: {alertname=~"Harmless.* cut ….*\|\.\+"}$/);
  });
});
