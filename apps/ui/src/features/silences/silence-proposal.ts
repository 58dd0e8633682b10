import type { Me } from '@tocsin/api/access';
import type { Labels } from '@tocsin/api/labels';
import type { PlainMatcher } from '@tocsin/labels/matchers/api-matcher';
import { proposeMatchers } from '../../access/only';
import { formatTerm, isOnLabel, listLabelMatchers, type FilterTerm } from '../filter/term';

/** The matchers that the quick silence dialog starts with. */
export interface SilenceProposal {
  /** All matchers that the user can choose from. */
  readonly matchers: readonly PlainMatcher[];
  /** The matchers that are preselected. */
  readonly selected: readonly PlainMatcher[];
  /** The filter terms that a silence can't express, such as `@age>1h`. */
  readonly ignored?: readonly string[];
}

/** Proposes a silence for one alert, with its identifying labels preselected. */
export function proposeSilenceForAlert(labels: Labels): SilenceProposal {
  const identifying = listIdentifyingLabels(labels);
  return createProposal(labels, (name) => identifying.includes(name));
}

/**
 * Proposes a silence for a group. `labels` are its `group_by` labels, and `common` are those that its shown alerts
 * share. The label matchers of the filter `terms` are added, so that alerts hidden by the filter aren't silenced.
 */
export function proposeSilenceForGroup(
  labels: Labels,
  common: Labels,
  terms: readonly FilterTerm[] = [],
): SilenceProposal {
  const filter = listLabelMatchers(terms);
  const added = filter.filter(({ name }) => !Object.hasOwn(labels, name));
  const others = Object.entries(common).filter(([name]) => added.every((matcher) => matcher.name !== name));
  const hasMatchers = added.length > 0 || Object.values(labels).some((value) => value !== '');
  const { matchers, selected } = createProposal(
    { ...labels, ...Object.fromEntries(others) },
    (name) => !hasMatchers || Object.hasOwn(labels, name),
  );
  return { matchers: [...added, ...matchers], selected: [...selected, ...added] };
}

/** Proposes a silence for the alerts that match a filter. Returns null if the filter has no label matcher. */
export function proposeSilenceForFilter(terms: readonly FilterTerm[]): SilenceProposal | null {
  const matchers = listLabelMatchers(terms);
  const ignored = terms.filter((term) => !isOnLabel(term)).map(formatTerm);
  return matchers.length === 0 ? null : { matchers, selected: matchers, ignored };
}

/** Selects the matchers that a user's `only` requires, and adds those that the proposal lacks. */
export function limitProposal(proposal: SilenceProposal, only: Me['only']): SilenceProposal {
  const { matchers, selected } = proposal;
  const names = new Set(only?.flat().map(({ name }) => name));
  // The alerts' own labels come first, because the user may be in several teams.
  const own = matchers.filter((matcher) => names.has(matcher.name) && !selected.includes(matcher));
  const added = proposeMatchers(only, [...selected, ...own]);
  return { ...proposal, matchers: [...matchers, ...added], selected: [...selected, ...own, ...added] };
}

/** Turns labels into matchers, listing the selected ones first. */
function createProposal(labels: Labels, isSelected: (name: string) => boolean): SilenceProposal {
  const all = Object.entries(labels).map(([name, value]) => ({ name, op: '=' as const, value }));
  const selected = all.filter(({ name }) => isSelected(name));
  return { matchers: [...selected, ...all.filter(({ name }) => !isSelected(name))], selected };
}

/** The labels in which kube-state-metrics names the Kubernetes object that a metric is about. */
const KUBERNETES_OBJECTS =
  'pod node deployment statefulset daemonset job_name persistentvolumeclaim horizontalpodautoscaler'.split(' ');

/** The kube-state-metrics labels that change when the exporter restarts or a pod is replaced under the same name. */
const CHANGING = new Set('instance uid pod_ip host_ip container_id'.split(' '));

/**
 * Returns the names of the labels that a silence needs in order to match only this alert.
 *
 * A silence with too few labels hides other alerts without anyone noticing. It needs `severity`, because a warning and
 * a critical alert often share a name. It needs `instance` even if there is a `pod`, because that pod may be an
 * exporter for many databases or websites.
 */
export function listIdentifyingLabels(labels: Labels): readonly string[] {
  const isAboutObject = labels['job'] === 'kube-state-metrics' && KUBERNETES_OBJECTS.some((name) => labels[name]);
  return Object.keys(labels).filter(
    // Skip `prometheus_replica`, because the replicas of a Prometheus send the same alert.
    (name) => labels[name] !== '' && name !== 'prometheus_replica' && !(isAboutObject && CHANGING.has(name)),
  );
}
