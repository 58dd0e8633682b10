import type { RuleData } from '../evaluator/rule-data';
import type { Sentence } from './sentence';

/** Names the missing series, as in "there is no series disk_used_ratio". Returns null if the rule has data. */
export function describeMissingSeries(data: RuleData | null): string | null {
  if (data?.kind !== 'data' || data.missing.length === 0 || data.values.length > 0) return null;
  return `there is no series ${data.missing.join(', and no ')}`;
}

/** Describes the rule's current value and the targets that are down. Each sentence has a leading space. */
export function describeRuleData(data: RuleData | null): Sentence {
  if (data === null) return [];
  if (data.kind === 'failed') return [' Tocsin could not check whether the rule has data.', { error: data.reason }];
  const { values, threshold, down } = data;
  const subject = values.length === 1 ? 'The value is' : 'The values are';
  const limit = threshold === null ? '' : `, threshold ${numberText(threshold)}`;
  const value = values.length === 0 ? '' : ` ${subject} now ${values.map(numberText).join(' to ')}${limit}.`;
  if (down.names.length === 0) return [value];
  const more = down.count > down.names.length ? ` and ${down.count - down.names.length} more` : '';
  const targets = `${down.names.join(', ')}${more}`;
  return [`${value} ${down.count === 1 ? `Target ${targets} is` : `Targets ${targets} are`} down.`];
}

function numberText(value: number): string {
  return String(Math.abs(value) >= 1_000 ? Math.round(value) : Number(value.toPrecision(4)));
}
