import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { NO_AUDIT_LOG } from '@tocsin/http/server/access/audit-log';
import { describe, expect, it } from 'vitest';
import { aStoredAlert } from '../../app/testing/an-alert';
import { aSilencesService } from '../../suppression/silences/testing/a-silences-service';
import { NO_GROUP_SUPPRESSION } from '../acknowledgements/group-suppression';
import { hashReceiverName, signLink } from './action-links';
import { createLinkServices } from './testing/link-services';

const GROUP = '0123456789abcdef01234567';

describe('the link "Silence 1 h"', () => {
  it.each([
    ['all alerts', 2, 2, 'done'],
    ['none of them if not all silences are possible', 2, 1, 'refused'],
    ['none of them if they need more than 100 silences', 101, 1000, 'refused'],
  ])('silences %s', async (_, length, maxSilences, kind) => {
    const clock = new FakeClock();
    const silences = aSilencesService(clock, {}, { maxSilences });
    // They differ in two labels, so each needs its own silence.
    const members = Array.from({ length }, (_, id) =>
      aStoredAlert({ pod: `p${id}`, node: `n${id}` }, { endsAtMs: Infinity }),
    );
    const { actions } = createLinkServices({
      audit: NO_AUDIT_LOG,
      key: { current: () => 'key' },
      linkedAlerts: { find: () => new Set(members.map(({ fingerprint }) => fingerprint)) },
      alerts: new Map(members.map((alert) => [alert.fingerprint, alert])),
      ends: { haveResolved: async () => false, isWithoutRedis: () => false },
      groups: {
        findLastDecidedAtMs: async () => 0,
        group: () => ({ members }) as never,
        listNotifiedAlerts: async () => new Set(members.map(({ fingerprint }) => fingerprint)),
        firingAgain: async () => [],
      },
      acknowledgements: {} as never,
      acknowledgedAt: () => ({ findForAlert: () => null }),
      silences,
      suppression: NO_GROUP_SUPPRESSION,
      listGroupsForAlert: () => [],
      receivers: () => ['bob'],
      clock,
    });
    const endsAtMs = clock.nowMs() + 3_600_000;
    const alerts = { id: '', startedByMs: clock.nowMs() };
    const link = { action: 'silence', groupId: GROUP, receiver: hashReceiverName('bob'), endsAtMs, alerts } as const;
    const press = () => actions.act(signLink(link, 'key'));
    // A double click must not create the silences twice.
    expect(await Promise.all([press(), press()])).toMatchObject([{ kind }, { kind }]);
    expect(silences.silences.size).toBe(kind === 'done' ? 2 : 0);
  });
});
