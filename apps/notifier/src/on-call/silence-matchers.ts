import { quoteMeta } from '@tocsin/go/text/quote';
import { type Labels, sortedNames } from '@tocsin/labels/label-set';
import type { SilenceMatcher } from '../silences/silence';

interface Labelled {
  readonly labels: Labels;
}

/** More silences would be hard to find and to expire. */
const MAX_SILENCES = 20;

/** Matchers for silences of these alerts, but not of an alert that fires later: each silence names all labels, and only one of them
 *  with several values. With more than 20 such silences, there is a single one, which also matches other combinations of these values.
 *  `group`: all alerts of their group. Labels that only the others have must be missing. */
export function silenceMatchers(alerts: readonly Labelled[], group: readonly Labelled[]): SilenceMatcher[][] {
  const names = [...new Set([...alerts, ...group].flatMap(({ labels }) => Object.keys(labels)))].sort();
  const counts = names.map(valuesIn(alerts)).map((values) => values.length);
  const most = counts.reduce((a, b) => Math.max(a, b), 0);
  const listed = names[counts.indexOf(most)];
  const sets = new Map<string, Labelled[]>();
  for (const alert of alerts) {
    const others = sortedNames(alert.labels).filter((name) => name !== listed);
    const key = JSON.stringify(others.map((name) => [name, alert.labels[name]]));
    const set = sets.get(key);
    if (set === undefined) sets.set(key, [alert]);
    else set.push(alert);
  }
  const silenced = sets.size > MAX_SILENCES ? [alerts] : [...sets.values()];
  return silenced.map((set) => {
    const values = names.map(valuesIn(set));
    return names.map((name, at) => matcherOf(name, values[at]!));
  });
}

/** The values that a label has in these alerts; '' if one of them lacks it. Thousands of alerts can each have a label with another name,
 *  so this reads only those that an alert has. */
function valuesIn(alerts: readonly Labelled[]): (name: string) => readonly string[] {
  const present = new Map<string, string[]>();
  for (const { labels } of alerts) {
    for (const [name, value] of Object.entries(labels)) {
      const values = present.get(name);
      if (values === undefined) present.set(name, [value]);
      else values.push(value);
    }
  }
  return (name) => {
    const values = present.get(name) ?? [];
    return [...new Set(values.length < alerts.length ? ['', ...values] : values)].sort();
  };
}

function matcherOf(name: string, values: readonly string[]): SilenceMatcher {
  const [value = ''] = values;
  return values.length === 1 ? { name, op: '=', value } : { name, op: '=~', value: values.map(quoteMeta).join('|') };
}
