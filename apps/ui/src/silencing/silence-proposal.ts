import type { Labels } from '@tocsin/api/labels';
import type { PlainMatcher } from '@tocsin/labels/matchers/api-matcher';
import { isOnLabel, type Term, termText } from '../filter/term';
import { identifyingLabels } from './identifying-labels';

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
