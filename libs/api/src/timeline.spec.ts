import { describe, expect, it } from 'vitest';
import { toIntegrationName, describeIntegration } from './timeline';

describe('toIntegrationName', () => {
  it.each([
    ['ops/webhook/0', { receiver: 'ops', name: 'webhook' }],
    ['ops/webhook/1', { receiver: 'ops', name: 'webhook 2' }],
    ['a/b/slack/0', { receiver: 'a/b', name: 'slack' }],
  ])('reads %s', (key, name) => expect(toIntegrationName(key)).toEqual(name));
});

describe('describeIntegration', () => {
  it('fits into a sentence', () => expect(describeIntegration('bob/email/0')).toBe('bob by email'));
});
