import type { ShadowCounts, ShadowDifference, ShadowGap } from '@tocsin/api/shadow';
import { capitalize } from '../../components/texts';

/** One side of a difference about an alert, such as `inhibited` and `db {team="db"}`. */
export interface Side {
  readonly state: string;
  /** The receivers with their group labels. Empty if the text names none. */
  readonly groups: string;
}

export const GAP_REASONS: Readonly<Record<ShadowGap['reason'], string>> = {
  unreachable: 'Alertmanager was unreachable.',
  stopped: 'The shadow was not running.',
  configuration: 'Tocsin rejected the configuration.',
};

/** Splits a text such as `active in db {team="db"}`. */
export function parseSide(text: string): Side {
  const at = text.indexOf(' in ');
  return at < 0 ? { state: text, groups: '' } : { state: text.slice(0, at), groups: text.slice(at + ' in '.length) };
}

/** Returns the alert's name, or else the subject. */
export function getDifferenceTitle({ subject, labels }: ShadowDifference): string {
  return labels?.['alertname'] ?? capitalize(subject);
}

/** Returns the values of the alert's other labels, which tell it from alerts with the same name. */
export function describePlace({ labels = {} }: ShadowDifference): string {
  const others = Object.entries(labels).filter(([name]) => name !== 'alertname');
  return others
    .slice(0, 3)
    .map(([, value]) => value)
    .join(' · ');
}

/** Says in one line what differs. */
export function summarizeDifference({ kind, alertmanager, tocsin }: ShadowDifference): string {
  const theirs = parseSide(alertmanager);
  const ours = parseSide(tocsin);
  switch (kind) {
    case 'suppression': {
      const action = ours.state === 'active' ? 'not have suppressed' : `have ${ours.state}`;
      return `${capitalize(theirs.state)} in Alertmanager. Tocsin would ${action} it.`;
    }
    case 'receivers':
      return 'Tocsin would have routed it to other receivers.';
    case 'grouping':
      return 'Tocsin would have grouped it by other labels.';
    case 'notification':
      return `Alertmanager sends nothing. Tocsin ${tocsin}.`;
    case 'alert':
    case 'configuration':
      return 'Alertmanager accepts it. Tocsin rejects it.';
  }
}

/** Compares Tocsin's count with Alertmanager's, such as "3 fewer". */
export function compareCounts({ alertmanager, tocsin }: ShadowCounts): string {
  if (alertmanager === tocsin) return 'Same';
  return `${Math.abs(tocsin - alertmanager).toLocaleString('en')} ${tocsin < alertmanager ? 'fewer' : 'more'}`;
}
