import { labelValue } from '@tocsin/labels/label-set';
import { createMatcher } from '@tocsin/labels/matchers/matcher';
import { type Ineffective, type LabelsInUse, whyNoneMatches } from '@tocsin/labels/matchers/why-none-matches';
import type { AlertView } from '../../alerts/alert-store';
import type { NotifierConfig } from '../../config/notifier-config';
import type { Silence } from '../../silences/silence';

/** Why a valid silence has no effect. Empty: it can match alerts, or there are no alerts to compare it with. */
export function silenceWarnings(
  { matcherSets }: Pick<Silence, 'matcherSets'>,
  alerts: Pick<AlertView, 'values' | 'size'>,
  config: Pick<NotifierConfig, 'routes' | 'inhibitRules'>,
): Ineffective[] {
  const labels = labelsInUse(alerts, config);
  const perSet = matcherSets.map((set) => {
    const matchers = set.map(({ name, op, value }) => createMatcher(name, op, value, 'silence'));
    return whyNoneMatches(
      matchers.flatMap((created) => (created.ok ? [created.matcher] : [])),
      labels,
    );
  });
  return perSet.every((reasons) => reasons.length > 0) ? perSet.flat() : [];
}

function labelsInUse(
  alerts: Pick<AlertView, 'values' | 'size'>,
  { routes, inhibitRules }: Pick<NotifierConfig, 'routes' | 'inhibitRules'>,
): LabelsInUse {
  function* configured(): Generator<string> {
    for (const { matchers, groupBy } of routes.byId.values()) {
      yield* matchers.map(({ name }) => name);
      if (groupBy !== 'all') yield* groupBy;
    }
    for (const { source, target, equal } of inhibitRules) {
      yield* [...source, ...target].map(({ name }) => name);
      yield* equal;
    }
  }
  return {
    has: (name) => {
      if (alerts.size === 0) return true;
      // Nearly always one of the first alerts has the label.
      for (const { labels } of alerts.values()) if (labelValue(labels, name) !== undefined) return true;
      return new Set(configured()).has(name);
    },
    names: () => {
      const names = new Set(configured());
      for (const { labels } of alerts.values()) for (const name of Object.keys(labels)) names.add(name);
      return names;
    },
  };
}
