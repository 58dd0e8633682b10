// The alerts and silences that a company has at one moment, and the notifications that must follow from them.
import { timestamp, type WireField, wireFile } from '@tocsin/common/protobuf/testing/wire-bytes';
import { HOUR_MS } from '@tocsin/common/time/units';
import { type PostableAlert } from '../../support/alerts';
import { type PostableSilence } from '../load';
import { type Company, type CompanyGroup, GROUPS_PER_TEAM } from './company';
import { hasInhibitRule } from './company-config';

const ALERTS_PER_GROUP = 5;
const WARNING_GROUPS_PER_TEAM = 7;
const TEAMS_PER_CRITICAL_GROUP = 4;
const SILENCES_PER_TEAM = 77;
const ACTIVE_SILENCES_PER_TEAM = 10;

/** How long both programs keep an expired silence by default. */
const RETENTION_MS = 120 * HOUR_MS;

/** The part of a pod's name that no other pod has. */
const POD_HASH = /-[0-9a-f]{10}-/g;

interface FiringGroup extends CompanyGroup {
  readonly severity: 'critical' | 'warning' | 'info';
  readonly alerts: readonly PostableAlert[];
}

/** Returns a notification's receiver and the pods that its body names, in a form that is the same for all programs. */
export function toNotificationKey(receiver: string, body: string): string {
  const pods = [...new Set(body.match(POD_HASH))];
  return [receiver, ...pods.sort()].join(' ');
}

/** Generates 50 firing alerts, 10 active silences, and 67 expired silences for each team. */
export class CompanyPresent {
  /** The alerts have no times. Critical ones come first, so that they arrive before the alerts that they inhibit. */
  readonly alerts: readonly PostableAlert[];
  readonly silences: readonly ReturnType<CompanyPresent['createSilence']>[];
  private readonly groups: readonly FiringGroup[];

  constructor(readonly company: Company) {
    this.groups = company.groups.map((group, index) => this.createFiringGroup(group, index));
    const criticalFirst = this.groups.toSorted((a, b) => a.severity.localeCompare(b.severity));
    this.alerts = criticalFirst.flatMap(({ alerts }) => alerts);
    this.silences = Array.from({ length: SILENCES_PER_TEAM * company.teams.length }, (_, index) =>
      this.createSilence(index),
    );
  }

  /** Returns the key of each notification that the alerts must cause. */
  listNotificationKeys(): string[] {
    const silenced = new Set(this.silences.filter(({ endsInMs }) => endsInMs > 0).map(({ alert }) => alert));
    return this.groups.flatMap((group) => {
      const notified = group.alerts.filter((alert) => !silenced.has(alert));
      if (notified.length === 0 || this.isInhibited(group)) return [];
      const receivers = group.severity === 'critical' ? ['chat', 'pager'] : ['chat'];
      return receivers.map((receiver) => toNotificationKey(`${group.team}-${receiver}`, JSON.stringify(notified)));
    });
  }

  /** Returns Alertmanager's `silences` file, which both programs read at their start. Source: its `silence.proto`. */
  encodeSilences(nowMs: number): Uint8Array {
    const messages = this.silences.map(({ id, matchers, createdBy, comment, endsInMs }): WireField[] => {
      const endsAtMs = nowMs + endsInMs;
      const startsAt = timestamp(Math.min(nowMs, endsAtMs) - 2 * HOUR_MS);
      const matcherFields = matchers.map(({ name, value, isRegex }): WireField => [
        2,
        [
          [1, Number(isRegex)],
          [2, name],
          [3, value],
        ],
      ]);
      const silence: WireField[] = [
        [1, id],
        ...matcherFields,
        [3, startsAt],
        [4, timestamp(endsAtMs)],
        [5, startsAt],
        [8, createdBy],
        [9, comment],
      ];
      return [
        [1, silence],
        [2, timestamp(endsAtMs + RETENTION_MS)],
      ];
    });
    return wireFile(messages);
  }

  /** Returns a silence that matches exactly one alert: by its pod, its host, or its deployment. */
  createSilence(index: number) {
    const { company } = this;
    const { team, cluster, rule, alerts } = company.pick(this.groups);
    const alert = company.pick(alerts);
    const { pod = '', instance = '' } = alert.labels;
    const host = instance.slice(0, instance.indexOf(':')).replaceAll('.', '\\.');
    const deployment = pod.slice(0, pod.lastIndexOf('-'));
    const matchers = company.pick([
      toMatchers({ team, alertname: rule.name, pod }, {}),
      toMatchers({ cluster }, { instance: `${host}:.*` }),
      toMatchers({ namespace: `${team}-prod` }, { pod: `${deployment}-.*` }),
    ]);
    const isActive = index < ACTIVE_SILENCES_PER_TEAM * company.teams.length;
    const endsInMs = (isActive ? 1 : -1) * company.random.integer(1, 100) * HOUR_MS;
    return { ...company.createSilence(), matchers, alert, endsInMs };
  }

  private createFiringGroup(group: CompanyGroup, index: number): FiringGroup {
    const severity = chooseSeverity(index);
    const alerts = Array.from({ length: ALERTS_PER_GROUP }, () => {
      const { labels, annotations, generatorURL } = this.company.createAlert(group, 0);
      return { labels: { ...labels, severity }, annotations, generatorURL };
    });
    return { ...group, severity, alerts };
  }

  private isInhibited({ team, cluster, severity }: FiringGroup): boolean {
    if (severity === 'critical' || !hasInhibitRule(this.company.teams.indexOf(team))) return false;
    return this.groups.some(
      (other) => other.severity === 'critical' && other.team === team && other.cluster === cluster,
    );
  }
}

function chooseSeverity(groupIndex: number): FiringGroup['severity'] {
  if (groupIndex % (TEAMS_PER_CRITICAL_GROUP * GROUPS_PER_TEAM) === 0) return 'critical';
  return groupIndex % GROUPS_PER_TEAM < WARNING_GROUPS_PER_TEAM ? 'warning' : 'info';
}

function toMatchers(values: Record<string, string>, regexes: Record<string, string>): PostableSilence['matchers'] {
  return Object.entries({ ...values, ...regexes }).map(([name, value]) => ({
    name,
    value,
    isRegex: name in regexes,
    isEqual: true,
  }));
}
