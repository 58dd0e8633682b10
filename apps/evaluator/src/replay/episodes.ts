import type { Labels } from '@tocsin/labels/label-set';
import type { Rule, RuleGroup } from '../rules/rule-group';
import { labelsKey, type RuleAlerts } from '../state/alert-state';

/** One period in which an alert fired. Times are evaluation times, epoch ms. */
export interface Episode {
  readonly file: string;
  readonly group: string;
  readonly labels: Labels;
  /** From the last time the alert was seen. */
  readonly annotations: Labels;
  readonly activeAtMs: number;
  readonly firedAtMs: number;
  /** Null if it is still firing. */
  readonly resolvedAtMs: number | null;
}

/** Collects the periods in which alerts fired. */
export class Episodes {
  private readonly known = new Map<string, Episode>();

  /** Call it after every change of a rule's alerts. */
  add({ file, name }: Pick<RuleGroup, 'file' | 'name'>, rule: Pick<Rule, 'id'>, alerts: RuleAlerts): void {
    for (const { labels, annotations, state } of alerts.values()) {
      if (state.phase === 'pending') continue;
      const { activeAtMs, firedAtMs } = state;
      const resolvedAtMs = state.phase === 'resolved' ? state.resolvedAtMs : null;
      const key = `${file};${name};${rule.id};${firedAtMs};${labelsKey(labels)}`;
      this.known.set(key, { file, group: name, labels, annotations, activeAtMs, firedAtMs, resolvedAtMs });
    }
  }

  /** Sorted by start. */
  all(): readonly Episode[] {
    return [...this.known.values()].sort((a, b) => a.firedAtMs - b.firedAtMs);
  }
}
