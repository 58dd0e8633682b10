import { getOrAdd } from '@tocsin/common/collections';
import type { Sliced } from '@tocsin/common/time/slices';
import { quote } from '@tocsin/go/text/quote';
import { type Labels, formatLabelSet } from '@tocsin/labels/label-set';
import { isHistogram, type MetricType } from '../formats/metric-family';
import { formatGroupPath } from './push-path';
import { groupId, type GroupMetric, type KnownPushedGroup, type PushedGroup } from './pushed-group';

/** An index of all pushed metrics, used to check a push for conflicts with other groups without scanning them. */
export class MetricIndex {
  /**
   * The grouping labels of the pushed groups that use each metric name, by name and then by type. A name can have
   * several types if two Tocsin instances accepted conflicting pushes at the same time.
   */
  private readonly types = new Map<string, Map<MetricType, Set<Labels>>>();
  /** The grouping labels of the group that owns each metric, keyed by the metric's ID. */
  private readonly owners = new Map<string, Labels>();

  /** Updates the index for a changed group. `before` is undefined for a new group, and `after` for a deleted one. */
  replace(before: KnownPushedGroup | undefined, after: KnownPushedGroup | undefined): void {
    if (before?.group) this.index(before.group, 'delete');
    if (after?.group) this.index(after.group, 'add');
    for (const { id } of before?.metrics ?? []) {
      if (this.owners.get(id) === before?.group?.labels) this.owners.delete(id);
    }
    const owner = after?.group?.labels;
    if (owner) for (const { id } of after.metrics) this.owners.set(id, owner);
  }

  /**
   * Returns why these metrics conflict with each other or with other groups, or null if they don't. The checks are the
   * same as the Pushgateway's.
   */
  *findConflict(
    before: PushedGroup | undefined,
    after: PushedGroup,
    metrics: readonly GroupMetric[],
  ): Sliced<string | null> {
    if (metrics.some(({ metric }) => metric.hasTime)) return 'pushed metrics must not have timestamps';
    for (const { name, type } of after.families.values()) {
      yield;
      const conflict = this.typeConflict(before, after, name, type);
      if (conflict !== null) return conflict;
    }
    const ids = new Set<string>();
    for (const metric of metrics) {
      yield;
      const { id, name, labels } = metric;
      const invalid = invalidLabel(metric);
      if (invalid !== null) return `${quote(name)} must not have the label ${quote(invalid)}`;
      if (ids.has(id)) return `${name}${formatLabelSet(labels)} was pushed twice`;
      ids.add(id);
      const owner = this.owners.get(id);
      if (owner !== undefined && owner !== before?.labels && groupId(owner) !== groupId(after.labels))
        return `${name}${formatLabelSet(labels)} is already in the group ${formatLabelSet(owner)}`;
    }
    return null;
  }

  private index({ labels, families }: PushedGroup, change: 'add' | 'delete'): void {
    for (const { name, type } of families.values()) {
      const types = getOrAdd(this.types, name, () => new Map());
      const groups = getOrAdd(types, type, () => new Set());
      groups[change](labels);
      if (groups.size === 0) types.delete(type);
      if (types.size === 0) this.types.delete(name);
    }
  }

  private typeConflict(
    before: PushedGroup | undefined,
    after: PushedGroup,
    name: string,
    type: MetricType,
  ): string | null {
    const others = this.typesElsewhere(before, name);
    const other = others.find((known) => known !== type);
    if (other !== undefined) {
      const groups = [...this.types.get(name)!.get(other)!];
      const path = formatGroupPath(groups.find((labels) => labels !== before?.labels)!);
      const advice = `Write "# TYPE ${name} ${other.toLowerCase()}", rename the metric, or remove that group: DELETE ${path}`;
      return `${quote(name)} is of type ${type}, but of type ${other} in another group\n${advice}`;
    }
    const typesOf = (wanted: string): readonly MetricType[] => {
      const own = after.families.get(wanted);
      return own ? [own.type, ...this.typesElsewhere(before, wanted)] : this.typesElsewhere(before, wanted);
    };
    // A summary or histogram `x` has the series `x_count`, so no other metric may have that name.
    const [, whole = '', suffix = ''] = /^(.+)(_(?:count|sum|bucket))$/.exec(name) ?? [];
    if (typesOf(whole).some((known) => getSeriesSuffixes(known).includes(suffix)))
      return `${quote(name)} is a part of the summary or histogram ${quote(whole)}`;
    const part = getSeriesSuffixes(type).find((end) => typesOf(name + end).length > 0);
    return part === undefined ? null : `${quote(name)} has a part with the name of the metric ${quote(name + part)}`;
  }

  /** The types that a metric has in other groups than this one. */
  private typesElsewhere(group: PushedGroup | undefined, name: string): MetricType[] {
    const types = this.types.get(name);
    if (types === undefined) return [];
    const own = group?.families.get(name)?.type;
    return [...types].flatMap(([type, groups]) => (groups.size > (type === own ? 1 : 0) ? type : []));
  }
}

/** Returns a reserved label that the metric uses, or null. The parsers have already validated the characters. */
function invalidLabel({ type, labels }: GroupMetric): string | null {
  for (const name in labels) if (name.startsWith('__')) return name;
  return type === 'SUMMARY' && Object.hasOwn(labels, 'quantile') ? 'quantile' : null;
}

function getSeriesSuffixes(type: MetricType): readonly string[] {
  if (type === 'SUMMARY') return ['_count', '_sum'];
  return isHistogram(type) ? ['_count', '_sum', '_bucket'] : [];
}
