import { descending } from '@tocsin/common/order';
import { decodeLabeling, encodeLabeling, type Labeling } from '../sending/labeling';
import type { RuleAlerts } from '../state/alert-state';
import type { UsedLabeling } from '../state/rule-state-codec';

/** The most labelings that a group remembers. It has several only while evaluators differ in them. */
const MAX_LABELINGS = 8;

/** Which labels one evaluation sends its alerts with. A reload during the evaluation doesn't change it. */
export interface LabelingPlan {
  readonly current: Labeling;
  /** The other labelings with which the group's alerts have been sent. There are usually none. */
  readonly outdated: readonly (UsedLabeling & Labeling)[];
  /** Whether the alerts with outdated labels end. Otherwise, they are sent along with the current ones. */
  readonly endsOutdated: boolean;
  /** Whether the group's alerts have been sent only with outdated labels so far. */
  readonly isNew: boolean;
}

/** Compares `current` with the labelings that a group has `used`. `isAgreed` is called only if they differ. */
export function planLabeling(current: Labeling, used: readonly UsedLabeling[], isAgreed: () => boolean): LabelingPlan {
  const bySettings = Map.groupBy(used.toSorted(descending('usedAtMs')), ({ settings }) => settings);
  const currentSettings = encodeLabeling(current);
  const isNew = used.length > 0 && !bySettings.has(currentSettings);
  bySettings.delete(currentSettings);
  const outdated = Array.from(bySettings).flatMap(([settings, [latest]]) => {
    const labeling = decodeLabeling(settings);
    return labeling ? [{ ...latest!, ...labeling }] : [];
  });
  return { current, outdated, endsOutdated: outdated.length > 0 && isAgreed(), isNew };
}

/** Returns the labelings to store with a group that has these alerts after its evaluation at `atMs`. */
export function listUsedLabelings(
  { current, outdated, endsOutdated }: LabelingPlan,
  alertsByRule: ReadonlyMap<string, RuleAlerts>,
  atMs: number,
  hasRemovedRules: boolean,
): UsedLabeling[] {
  const hasAlertFrom = (untilMs: number): boolean =>
    alertsByRule
      .values()
      .some((alerts) => alerts.values().some(({ state }) => state.phase !== 'pending' && state.firedAtMs <= untilMs));
  if (!hasAlertFrom(Infinity)) return [];
  // The alerts of removed rules end a little later, and need their old labels then.
  const remaining = endsOutdated && !hasRemovedRules ? [] : outdated.filter(({ usedAtMs }) => hasAlertFrom(usedAtMs));
  const others = remaining.slice(0, MAX_LABELINGS - 1).map(({ settings, usedAtMs }) => ({ settings, usedAtMs }));
  return [{ settings: encodeLabeling(current), usedAtMs: atMs }, ...others];
}
