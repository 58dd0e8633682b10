import { describe, expect, it } from 'vitest';
import { type NotifyReason } from './notification-record';
import { reasonText } from './reason-text';

const alerts = (...hosts: string[]) => hosts.map((host) => ({ labels: { alertname: 'Disk', host } }));

describe('reasonText', () => {
  it.each<[NotifyReason, string[], string[], string]>([
    ['new alerts added', ['b'], ['a', 'b'], 'new alerts added: {host="b"}'],
    [
      'new alerts added',
      ['b', 'c', 'd', 'e'],
      ['b', 'c', 'd', 'e'],
      'new alerts added: {host="b"}, {host="c"}, {host="d"} and 1 more',
    ],
    ['new alerts added', ['b'], ['b'], 'new alerts added: {alertname="Disk", host="b"}'],
    ['new alerts added', [], ['b'], 'new alerts added'],
    ['first notification', ['b'], ['b'], 'first notification'],
  ])('of %s %j', (reason, added, all, text) => {
    expect(reasonText(reason, alerts(...added), alerts(...all))).toBe(text);
  });
});
