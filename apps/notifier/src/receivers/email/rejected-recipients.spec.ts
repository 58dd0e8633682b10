import { describe, expect, it } from 'vitest';
import { aNotification, aNotifiedAlert } from '../../notifications/integration.contract';
import { NotificationFacts } from '../templates/notification-facts';
import { RejectedRecipients } from './rejected-recipients';

const factsOf = (overrides: Parameters<typeof aNotification>[0] = {}): NotificationFacts =>
  new NotificationFacts(aNotification(overrides), 'team', 'http://tocsin.test');
const facts = factsOf();
const all = ['a', 'b', 'c'];
const HOUR = 3_600_000;

describe('RejectedRecipients', () => {
  it('returns only rejected recipients for a retry', () => {
    const recipients = new RejectedRecipients();
    expect(recipients.remaining(facts, all, 0)).toEqual(all);
    recipients.remember(facts, ['b', 'c'], 0);
    expect(recipients.remaining(facts, all, 1)).toEqual(['b', 'c']);
    recipients.remember(facts, ['c'], 1);
    expect(recipients.remaining(facts, all, 2)).toEqual(['c']);
    // The next flush has the same alerts.
    expect(recipients.remaining(factsOf({ sequence: 2 }), all, 2)).toEqual(['c']);
    recipients.forget(facts);
    expect(recipients.remaining(facts, all, 3)).toEqual(all);
  });

  it('returns all recipients for other groups and other alerts', () => {
    const recipients = new RejectedRecipients();
    recipients.remember(facts, ['b'], 0);
    expect(recipients.remaining(factsOf({ groupKey: '{}:{}' }), all, 1)).toEqual(all);
    expect(recipients.remaining(factsOf({ alerts: [aNotifiedAlert({ endsAtMs: 1 })] }), all, 1)).toEqual(all);
    expect(recipients.remaining(facts, ['d'], 1)).toEqual(['d']);
  });

  it('returns all recipients after four hours', () => {
    const recipients = new RejectedRecipients();
    recipients.remember(facts, ['b'], 0);
    recipients.remember(facts, ['b'], 3 * HOUR);
    expect(recipients.remaining(facts, all, 4 * HOUR - 1)).toEqual(['b']);
    expect(recipients.remaining(facts, all, 4 * HOUR)).toEqual(all);
    recipients.remember(facts, ['b'], 4 * HOUR);
    expect(recipients.remaining(facts, all, 5 * HOUR)).toEqual(['b']);
  });

  it('returns all recipients after the clock was ahead', () => {
    const recipients = new RejectedRecipients();
    recipients.remember(facts, ['b'], 24 * HOUR);
    expect(recipients.remaining(facts, all, 0)).toEqual(all);
  });

  it('remembers at most 1000 notifications', () => {
    const recipients = new RejectedRecipients();
    for (let at = 0; at <= 1_000; at++) recipients.remember(factsOf({ groupKey: String(at) }), ['b'], 0);
    expect(recipients.remaining(factsOf({ groupKey: '0' }), all, 0)).toEqual(all);
    expect(recipients.remaining(factsOf({ groupKey: '1' }), all, 0)).toEqual(['b']);
  });
});
