import type { Labels } from '@tocsin/api/labels';
import type { PlainMatcher } from '@tocsin/labels/matchers/api-matcher';
import { isOnLabel, type Term, termText } from '../filter/term';

/** What the dialog for a new silence offers at first. */
export interface SilenceProposal {
  /** Matchers to choose from. */
  readonly matchers: readonly PlainMatcher[];
  /** Those that are selected at first. */
  readonly selected: readonly PlainMatcher[];
  /** Conditions of the filter that a silence cannot have. Absent: none. */
  readonly ignored?: readonly string[];
}

export function proposalForAlert(labels: Labels): SilenceProposal {
  const identifying = identifyingLabels(labels);
  return proposalOf(labels, (name) => identifying.includes(name));
}

/** `labels`: the group's own, from `group_by`. `common`: others that all its shown alerts have. `terms`: the filter. It may hide other
 *  alerts of the group, which are not to be silenced, too. */
export function proposalForGroup(labels: Labels, common: Labels, terms: readonly Term[] = []): SilenceProposal {
  const filter = terms.filter(isOnLabel).map(({ matcher }) => matcher);
  const added = filter.filter(({ name }) => !Object.hasOwn(labels, name));
  const others = Object.entries(common).filter(([name]) => added.every((matcher) => matcher.name !== name));
  const hasMatchers = added.length > 0 || Object.values(labels).some((value) => value !== '');
  const { matchers, selected } = proposalOf(
    { ...labels, ...Object.fromEntries(others) },
    (name) => !hasMatchers || Object.hasOwn(labels, name),
  );
  return { matchers: [...added, ...matchers], selected: [...selected, ...added] };
}

/** Null: no condition of the filter is about a label. */
export function proposalForFilter(terms: readonly Term[]): SilenceProposal | null {
  const matchers = terms.filter(isOnLabel).map(({ matcher }) => matcher);
  const ignored = terms.filter((term) => !isOnLabel(term)).map(termText);
  return matchers.length === 0 ? null : { matchers, selected: matchers, ignored };
}

/** Selected ones first. */
function proposalOf(labels: Labels, isSelected: (name: string) => boolean): SilenceProposal {
  const all = Object.entries(labels).map(([name, value]) => ({ name, op: '=' as const, value }));
  const selected = all.filter(({ name }) => isSelected(name));
  return { matchers: [...selected, ...all.filter(({ name }) => !isSelected(name))], selected };
}

/** kube-state-metrics has metrics about these objects, and names the object in the label. */
const KUBERNETES_OBJECTS =
  'pod node deployment statefulset daemonset job_name persistentvolumeclaim horizontalpodautoscaler'.split(' ');

/** Its own address, and IDs and addresses of the object, which change if a pod is replaced by one of the same name. */
const CHANGING = new Set('instance uid pod_ip host_ip container_id'.split(' '));

/**
 * Names of the labels that a silence of the alert needs.
 *
 * A silence with too few labels also hides other alerts, and nobody notices. So `severity` is needed, because a warning and a
 * critical alert often have the same name. So is `instance` beside a `pod`, which may be that of an exporter for many databases
 * or websites.
 */
export function identifyingLabels(labels: Labels): readonly string[] {
  const isAboutObject = labels['job'] === 'kube-state-metrics' && KUBERNETES_OBJECTS.some((name) => labels[name]);
  return Object.keys(labels).filter(
    // Replicas of a Prometheus send the same alert.
    (name) => labels[name] !== '' && name !== 'prometheus_replica' && !(isAboutObject && CHANGING.has(name)),
  );
}
