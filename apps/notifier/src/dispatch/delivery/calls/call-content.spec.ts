import { describe, expect, it } from 'vitest';
import { aRoute } from '../../../app/testing/a-config';
import { anAlert } from '../../../app/testing/an-alert';
import { OnCallGroup } from '../../../on-call/on-call-group';
import { anAcknowledgement } from '../../../on-call/testing/an-acknowledgement';
import { buildRouteTree } from '../../../routing/route';
import type { GroupRef } from '../../groups';
import { findClosedAlerts } from './call-content';
import { DeliveryFixture } from '../testing/delivery-fixture';

const NOW = 1_000_000;
const alert = { ...anAlert('a', { startsAtMs: 0, endsAtMs: NOW + 60_000 }), version: 1, settledIn: [] };
const route = buildRouteTree(aRoute({ receiver: 'team' })).root;
const acknowledgement = anAcknowledgement({ atMs: NOW - 1_000, untilMs: NOW + 60_000 });

describe('findClosedAlerts', () => {
  it.each([
    ['closes an alert that is acknowledged in the group of the page', ['own', 'other'], ['own'], ['a']],
    ['keeps an alert open that is acknowledged only in another group', ['own', 'other'], ['other'], []],
    ['closes a moved alert that is acknowledged in all its new groups', ['x', 'y'], ['x', 'y'], ['a']],
    ['keeps a moved alert open that is acknowledged in only one of its new groups', ['x', 'y'], ['x'], []],
  ])('%s', (_, groupIds, acknowledgedIn, expected) => {
    const state = {
      groups: { listGroupsForAlert: () => groupIds.map((id) => ({ id, route }) as GroupRef) },
      suppression: new DeliveryFixture().suppression.at(NOW),
      getOnCall: (id: string) =>
        acknowledgedIn.includes(id) ? new OnCallGroup(null, acknowledgement) : new OnCallGroup(),
    };
    expect(findClosedAlerts('own', [alert], state, NOW)).toEqual({
      resolvedOrSuppressed: new Set(),
      acknowledged: new Set(expected),
    });
  });
});
