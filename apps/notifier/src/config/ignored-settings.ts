import { mapValues } from '@tocsin/common/records';
import type { YamlFinding } from '@tocsin/config/yaml-document';
import type { PolicyFields, StepFields } from '../on-call/policies/escalation-policy.schema';
import type { ScheduleFields } from '../on-call/schedules/schedule.schema';
import type { RouteFields } from '../routing/route.schema';
import type { ConfigFile } from './notifier-config.schema';

/**
 * An error in a configuration.
 *
 * Some errors are ignorable, because `alertmanager.yml` often has different owners than the on-call file and the
 * extensions file. For example, prometheus-operator generates it from many teams' resources. If one team removes a
 * receiver that the on-call file refers to, the other teams must still get their notifications.
 */
export interface ConfigError extends YamlFinding {
  /** Whether the setting only conflicts with `alertmanager.yml`, so that a server can run without it. Default false. */
  readonly isIgnorable?: boolean;
}

/**
 * Removes the references to receivers and time intervals that the configuration does not define.
 *
 * Each removal errs on the side of notifying. If an escalation step loses all its recipients, the next step runs in its
 * place. If a policy loses all its steps, its receiver is notified as if it had no policy. A missing time interval
 * never mutes anything.
 */
export function dropMissingReferences(file: ConfigFile): ConfigFile {
  const receivers = new Set(file.receivers.map(({ name }) => name));
  const intervals = new Set([...file.mute_time_intervals, ...file.time_intervals].map(({ name }) => name));
  const policies: Record<string, PolicyFields> = Object.fromEntries(
    Object.entries(file.escalation_policies)
      .map(([name, policy]) => [name, { ...policy, steps: dropMissingReceivers(policy.steps, receivers) }] as const)
      .filter(([name, { steps }]) => receivers.has(name) && steps.length > 0),
  );
  const schedules = mapValues(file.schedules, (schedule) => dropScheduleIntervals(schedule, intervals));
  const route = file.route && dropRouteIntervals(file.route, intervals);
  return { ...file, escalation_policies: policies, schedules, route };
}

function dropMissingReceivers(steps: readonly StepFields[], receivers: ReadonlySet<string>): StepFields[] {
  const kept: StepFields[] = [];
  let vacantAfterMs: number | null = null;
  for (const step of steps) {
    const notify = step.notify.filter(({ kind, name }) => kind !== 'receiver' || receivers.has(name));
    if (notify.length === 0) {
      vacantAfterMs ??= step.afterMs;
      continue;
    }
    kept.push({ afterMs: vacantAfterMs ?? step.afterMs, notify });
    vacantAfterMs = null;
  }
  return kept;
}

function dropScheduleIntervals(schedule: ScheduleFields, intervals: ReadonlySet<string>): ScheduleFields {
  const rotations = schedule.rotations.map((rotation) => ({
    ...rotation,
    activeTimeIntervals: keepIfAllDefined(rotation.activeTimeIntervals, intervals),
  }));
  return { ...schedule, rotations };
}

function dropRouteIntervals(route: RouteFields, intervals: ReadonlySet<string>): RouteFields {
  return {
    ...route,
    muteTimeIntervals: route.muteTimeIntervals.filter((name) => intervals.has(name)),
    activeTimeIntervals: keepIfAllDefined(route.activeTimeIntervals, intervals),
    children: route.children.map((child) => dropRouteIntervals(child, intervals)),
  };
}

/** Returns an empty list, which means "always active", if one of the active time intervals is missing. */
function keepIfAllDefined(names: readonly string[], intervals: ReadonlySet<string>): readonly string[] {
  return names.every((name) => intervals.has(name)) ? names : [];
}
