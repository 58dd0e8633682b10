import { Secret } from '@tocsin/config/secret';
import { describe, expect, it } from 'vitest';
import { anIntegration } from '../testing/a-config';
import { mayUseSameIncident } from './integration';

describe('mayUseSameIncident', () => {
  const service = (receiver: string, key: string, kind = 'pagerduty') =>
    anIntegration({ receiver, kind, incidentTarget: [new Secret(key)] });

  it.each([
    ['the same service', service('b', 'key'), true],
    ['another service', service('b', 'other'), false],
    ['a service whose key is in a file', service('b', ''), true],
    ['a service whose key is a template', service('b', '{{ .GroupLabels.team }}'), true],
    ['another kind', service('b', 'key', 'opsgenie'), false],
    ['a kind without incidents', anIntegration({ receiver: 'b', kind: 'slack' }), false],
  ])('of an integration and %s is %3$s', (_, other, expected) => {
    expect(mayUseSameIncident(service('a', 'key'), other)).toBe(expected);
    expect(mayUseSameIncident(other, service('a', 'key'))).toBe(expected);
  });

  it('of an integration and itself is true for every kind', () => {
    expect(mayUseSameIncident(anIntegration(), anIntegration())).toBe(true);
  });
});
