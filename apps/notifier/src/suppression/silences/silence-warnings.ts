import { labelValue } from '@tocsin/labels/label-set';
import {
  type IneffectiveReason,
  type LabelsInUse,
  findIneffectiveReasons,
} from '@tocsin/labels/matchers/ineffective-reasons';
import type { RouteTree } from '../../routing/route';
import type { AlertView } from '../../storage/alerts/alert-store';
import type { InhibitRule } from '../inhibition/inhibit-rule.schema';
import { compileSilenceMatchers, type Silence } from './silence';

/** The configuration in use. A reload replaces `config`. */
export abstract class ActiveRouting {
  abstract readonly config: Configured;
}

interface Configured {
  readonly routes: RouteTree;
  readonly inhibitRules: readonly InhibitRule[];
}

/** Returns why a valid silence has no effect. Empty if it can match alerts, or if there are none to compare it with. */
export function findSilenceWarnings(
  { matcherSets }: Pick<Silence, 'matcherSets'>,
  alerts: Pick<AlertView, 'values' | 'size'>,
  config: Configured,
): IneffectiveReason[] {
  const labels = labelsInUse(alerts, config);
  const perSet = matcherSets.map((set) => findIneffectiveReasons(compileSilenceMatchers(set), labels));
  return perSet.every((reasons) => reasons.length > 0) ? perSet.flat() : [];
}

function labelsInUse(alerts: Pick<AlertView, 'values' | 'size'>, { routes, inhibitRules }: Configured): LabelsInUse {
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
