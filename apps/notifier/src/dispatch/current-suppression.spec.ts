import { describe, expect, it } from 'vitest';
import { aStoredAlert } from '../app/testing/an-alert';
import { SilenceLookup } from '../suppression/silences/silence-lookup';
import { aMatcher, aStoredSilence } from '../suppression/silences/testing/a-silence';
import { CurrentSuppression } from './current-suppression';

describe('CurrentSuppression', () => {
  it('looks at all alerts only once to find out that those of a silence have resolved', () => {
    const silence = aStoredSilence({
      matcherSets: [[aMatcher('job=node')]],
      annotations: { tocsin_until: 'resolved' },
    });
    const nowMs = silence.startsAtMs + 1;
    const alerts = ['a', 'b', 'c'].map((name) => aStoredAlert({ job: 'node', name }, { endsAtMs: nowMs }));
    let looks = 0;
    const view = { get: () => undefined, values: () => (looks++, alerts.values()) };
    const { silencedBy } = new CurrentSuppression({} as never, new SilenceLookup([silence]), view).at(nowMs);
    expect(alerts.map(silencedBy)).toEqual([[], [], []]);
    expect(looks).toBe(1);
  });
});
