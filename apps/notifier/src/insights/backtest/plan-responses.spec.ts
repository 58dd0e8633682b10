import { describe, expect, it } from 'vitest';
import { aNotifierConfig, aRoute } from '../../app/testing/a-config';
import { buildPolicy } from '../../on-call/policies/escalation-policy';
import { buildRouteTree } from '../../routing/route';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { planResponses } from './plan-responses';
import { buildRecording, NO_HISTORY } from './recording';

const TIMEOUT_MS = 3_600_000;

/** Every alert goes to both `db` and `web`. */
const base = aNotifierConfig({
  routes: buildRouteTree(
    aRoute({ children: [aRoute({ receiver: 'db', continue: true }), aRoute({ receiver: 'web' })] }),
  ),
  escalationPolicies: new Map([['db', buildPolicy([], { repeat: 0, repeatAfterMs: null }, TIMEOUT_MS)]]),
});

function plan(receiver: string, untilMs: number) {
  const common = { message: '', fingerprints: ['a'] };
  const events: TimelineEvent[] = [
    { ...common, atMs: 0, kind: 'received', detail: { change: 'started' } },
    {
      ...common,
      atMs: 100,
      kind: 'acknowledgement',
      receiver,
      detail: { action: 'acknowledged', by: 'bob', note: '', groupLabels: {}, untilMs },
    },
  ];
  const alerts = [{ fingerprint: 'a', labels: { alertname: 'DiskFull' }, annotations: {}, startsAtMs: 0 }];
  const recording = buildRecording({ ...NO_HISTORY, events, alerts });
  return planResponses(recording, recording.firings, base).timed;
}

describe('planResponses', () => {
  it("doesn't acknowledge the groups of an alert's other receivers", () => {
    expect(plan('db', 500)).toMatchObject([{ alerts: [{ fingerprint: 'a', exceptReceivers: ['web'] }] }]);
  });

  it('acknowledges all groups if the base no longer has the recorded receiver', () => {
    expect(plan('old', 500)).toMatchObject([{ alerts: [{ exceptReceivers: [] }] }]);
  });

  it('keeps an end that a person chose, and leaves one from acknowledge_timeout to the simulated policy', () => {
    expect([...plan('db', 500), ...plan('db', 100 + TIMEOUT_MS)]).toMatchObject([{ untilMs: 500 }, { untilMs: null }]);
  });
});
