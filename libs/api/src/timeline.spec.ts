import { describe, expect, it } from 'vitest';
import { integrationName, integrationText } from './timeline';

describe('integrationName', () => {
  it.each([
    ['ops/webhook/0', { receiver: 'ops', name: 'webhook' }],
    ['ops/webhook/1', { receiver: 'ops', name: 'webhook 2' }],
    ['a/b/slack/0', { receiver: 'a/b', name: 'slack' }],
  ])('reads %s', (key, name) => expect(integrationName(key)).toEqual(name));
});

describe('integrationText', () => {
  it('fits into a sentence', () => expect(integrationText('bob/email/0')).toBe('bob by email'));
});
