import { randomRuns, testSeeds } from '@tocsin/common/testing/random-runs';
import { describe, expect, it } from 'vitest';
import { LIMIT_MS } from '../many-traces';
import { NO_FAULTS } from '../world';
import { Facts } from './facts';
import { MINUTE_MS, type Night, type NightEvent, OWN, randomNight, SECOND_MS, type Sent } from './night';
import { playNight } from './play-night';
import { clockTime, describeNight } from './story';

/** A receiver with one incident for all alerts of the group. */
const PAGERDUTY = 'carol/pagerduty/0';

const SLACK_MS = 15 * SECOND_MS;

const CALM_KINDS: readonly NightEvent['kind'][] = ['fires', 'resolves', 'silence', 'acknowledges', 'unacknowledges'];

/** Returns a random night in which nothing fails, so that no notification is lost or repeated. */
function aCalmNight(seed: number): Night {
  const night = randomNight(seed);
  const calmEvents = night.events.filter(({ kind }) => CALM_KINDS.includes(kind));
  const events = calmEvents.map((event) => (event.kind === 'resolves' ? { ...event, isCutOff: false } : event));
  return {
    ...night,
    events,
    faults: NO_FAULTS,
    contacts: [`${OWN}/webhook/0`, 'alice/ntfy/0', 'bob/ntfy/0', PAGERDUTY],
  };
}

/** Each check returns the notifications that break its promise. */
const PROMISES: Readonly<Record<string, (sent: readonly Sent[], facts: Facts) => Sent[]>> = {
  'nothing is repeated while all alerts are acknowledged': (sent, facts) =>
    sent.filter(({ reason, decidedMs }) => {
      if (reason !== 'repeat interval elapsed' && reason !== 'not acknowledged') return false;
      const span = { fromMs: decidedMs - SLACK_MS, toMs: decidedMs + SLACK_MS };
      return facts.isAlways(span, (ms) => facts.alerts.every((alert) => !facts.isOpen(alert, ms, false)));
    }),

  'each contact is told once of the acknowledgement of an alert': (sent) => {
    // An incident is acknowledged again if it was reopened for another alert, which has resolved since.
    const told = sent.filter(({ reason, contact }) => reason === 'acknowledged' && contact !== PAGERDUTY);
    // One acknowledgement can take two notifications: that about a silenced alert waits until the silence ends.
    return told.filter(({ contact, acknowledgement, firing }, index) =>
      told.slice(0, index).some((earlier) => {
        const isSame = earlier.contact === contact && earlier.acknowledgement?.atMs === acknowledgement?.atMs;
        return isSame && earlier.firing.some((alert) => firing.includes(alert));
      }),
    );
  },

  'only contacts that were notified before are told of an acknowledgement': (sent) =>
    sent.filter(({ acknowledgement, contact }, index) => {
      if (acknowledgement === undefined) return false;
      return !sent.slice(0, index).some((earlier) => earlier.contact === contact);
    }),

  "no contact's last notification shows an open alert as acknowledged": (sent, facts) =>
    facts.alerts.flatMap((alert) => {
      const waitMs = facts.played.night.groupIntervalMs + MINUTE_MS;
      const openSpans = facts.spansWhere((ms) => facts.isOpen(alert, ms, true));
      const dueTimesMs = openSpans.flatMap(({ fromMs, toMs }) => (fromMs + waitMs < toMs ? fromMs + waitMs : []));
      // PagerDuty is told when its step runs.
      const aboutAlert = sent.filter((one) => one.contact !== PAGERDUTY && mentions(one, alert));
      return dueTimesMs.flatMap((dueMs) => {
        const lastByContact = new Map(aboutAlert.filter(({ atMs }) => atMs <= dueMs).map((one) => [one.contact, one]));
        return [...lastByContact.values()].filter(({ acknowledgersByAlert }) => alert in acknowledgersByAlert);
      });
    }),

  'an incident is acknowledged only as a whole, and is reopened once for an open alert': (sent) => {
    let isAcknowledged = false;
    return sent.filter(({ contact, reason, firing, acknowledgersByAlert, acknowledgement, wasAcknowledged }) => {
      if (contact !== PAGERDUTY) return false;
      const hasOpenAlert = firing.some((alert) => !(alert in acknowledgersByAlert));
      const isReopenedWrongly = hasOpenAlert && wasAcknowledged !== isAcknowledged;
      isAcknowledged = firing.length > 0 && !hasOpenAlert && (isAcknowledged || reason === 'acknowledged');
      return isReopenedWrongly || acknowledgement?.unacknowledged !== undefined;
    });
  },
};

function mentions({ firing, resolved }: Sent, alert: string): boolean {
  return firing.includes(alert) || resolved.includes(alert);
}

describe('acknowledgements on random nights without faults', () => {
  it('keep all promises', { timeout: LIMIT_MS }, async () => {
    for (const seed of testSeeds(randomRuns(100))) {
      const played = await playNight(aCalmNight(seed));
      const facts = new Facts(played);
      const broken = Object.entries(PROMISES).flatMap(([promise, check]) =>
        check(played.sent, facts).map(({ contact, atMs }) => `${promise}: ${contact} at ${clockTime(atMs)}`),
      );
      expect(broken, [...describeNight(played), `reproduce it with TOCSIN_SEED=${seed}`].join('\n')).toEqual([]);
    }
  });
});
