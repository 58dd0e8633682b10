import type { Sliced } from '@tocsin/common/time/slices';
import { DAY_MS } from '@tocsin/common/time/units';
import type { YamlDocument } from '@tocsin/config/yaml-document';
import { quote } from '@tocsin/go/text/quote';
import { listSchedules } from '../on-call/escalations/escalation-text';
import {
  formatInZone,
  findPersonOnCall,
  type Override,
  type Schedule,
  listShifts,
} from '../on-call/schedules/schedule';
import { describeDoubleDuty, findDoubleDuties } from '../on-call/shifts/double-duty';
import type { LintCode, LintFinding, NotifierConfig } from './notifier-config';

/** How far ahead to search for gaps. Five weeks cover every time interval that repeats weekly or monthly. */
const SEARCHED_MS = 5 * 7 * DAY_MS;
/** The maximum number of gaps that one warning lists. */
const MAX_LISTED = 3;

/**
 * Finds unused schedules, overrides that others hide, and periods in the next five weeks during which no one is on call
 * or someone is their own backup.
 */
export function* lintSchedules(
  { schedules, escalationPolicies }: Pick<NotifierConfig, 'schedules' | 'escalationPolicies'>,
  document: YamlDocument,
  nowMs: number,
): Sliced<LintFinding[]> {
  const findings: LintFinding[] = [];
  const used = listSchedules(escalationPolicies.values());
  for (const schedule of schedules) {
    const report = (code: LintCode, message: string): void => {
      findings.push({ ...document.finding(['schedules', schedule.name], message), code });
    };
    const name = `schedule ${quote(schedule.name)}`;
    if (!used.has(schedule)) report('schedule-unused', `no escalation policy uses ${name}`);
    findings.push(...findHiddenOverrides(schedule, document, nowMs));
    const gaps = yield* findGaps(schedule, nowMs);
    if (gaps.length === 0) continue;
    const others = gaps.length > MAX_LISTED ? `, and ${gaps.length - MAX_LISTED} more in the next five weeks` : '';
    const advice = schedule.rotations.some(({ active }) => active === null)
      ? 'choose an earlier "start"'
      : 'add a rotation without active_time_intervals at the end';
    report('schedule-gap', `${name}: no one is on call ${gaps.slice(0, MAX_LISTED).join(', ')}${others}: ${advice}`);
  }
  return [...findings, ...(yield* findOwnBackups(escalationPolicies, document, nowMs))];
}

/** Reports the first period in which each person is in the same two steps of a policy. */
function* findOwnBackups(
  policies: NotifierConfig['escalationPolicies'],
  document: YamlDocument,
  nowMs: number,
): Sliced<LintFinding[]> {
  const duties = yield* findDoubleDuties(policies, nowMs, nowMs + SEARCHED_MS);
  return [...Map.groupBy(duties, describeDoubleDuty)].flatMap(([warning, [first]]): LintFinding[] => {
    const zone = first?.schedules[0]?.zone;
    if (first === undefined || zone === undefined) return [];
    const when = first.startMs === nowMs ? 'from now on' : `from ${formatInZone(first.startMs, zone)}`;
    const until = first.endMs === nowMs + SEARCHED_MS ? '' : ` until ${formatInZone(first.endMs, zone)}`;
    const message = `${when}${until}: ${warning}, so there is no backup`;
    return [{ ...document.finding(['escalation_policies', first.policy], message), code: 'own-backup' }];
  });
}

/** Reports each override that hasn't ended and that an earlier one in the list hides, completely or in part. */
function findHiddenOverrides(
  { name, zone, overrides }: Schedule,
  document: YamlDocument,
  nowMs: number,
): LintFinding[] {
  return overrides.flatMap((override, at): LintFinding[] => {
    const hiding = overrides.slice(0, at).find((earlier) => hides(earlier, override, nowMs));
    if (hiding === undefined) return [];
    const from = formatInZone(Math.max(hiding.startMs, override.startMs), zone);
    const to = formatInZone(Math.min(hiding.endMs, override.endMs), zone);
    const message =
      `schedule ${quote(name)}: the override for ${hiding.person} hides the one for ${override.person} ` +
      `from ${from} to ${to}, because the first override in the list wins`;
    return [{ ...document.finding(['schedules', name, 'overrides', at], message), code: 'override-hidden' }];
  });
}

function hides(earlier: Override, later: Override, nowMs: number): boolean {
  const isOverlapping = Math.max(earlier.startMs, later.startMs, nowMs) < Math.min(earlier.endMs, later.endMs);
  const isCovering = earlier.startMs <= later.startMs && earlier.endMs >= later.endMs;
  // A short override above a longer one that contains it is a deliberate exception.
  const isContained = earlier.startMs >= later.startMs && earlier.endMs <= later.endMs;
  return isOverlapping && earlier.person !== later.person && (isCovering || !isContained);
}

/** Describes each period in which no one is on call, in the schedule's time zone. */
function* findGaps(schedule: Schedule, nowMs: number): Sliced<string[]> {
  const { zone, rotations } = schedule;
  const always = rotations.filter(({ active }) => active === null);
  if (findPersonOnCall({ ...schedule, rotations: always, overrides: [] }, nowMs) !== null) return [];
  const untilMs = nowMs + SEARCHED_MS;
  const shifts = yield* listShifts(schedule, nowMs, untilMs);
  return shifts
    .filter(({ person }) => person === null)
    .map(({ startMs, endMs }) => {
      if (startMs === nowMs) return endMs === untilMs ? 'in the next five weeks' : `until ${formatInZone(endMs, zone)}`;
      const from = `from ${formatInZone(startMs, zone)}`;
      return endMs === untilMs ? from : `${from} to ${formatInZone(endMs, zone)}`;
    });
}
