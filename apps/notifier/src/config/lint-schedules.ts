import type { Sliced } from '@tocsin/common/time/slices';
import type { YamlDocument } from '@tocsin/config/yaml-document';
import { quote } from '@tocsin/go/text/quote';
import { listSchedules } from '../on-call/escalation-text';
import { formatInZone, findPersonOnCall, type Schedule, listShifts } from '../on-call/schedule';
import type { LintCode, LintFinding, NotifierConfig } from './notifier-config';

/** How far ahead to search for gaps. Five weeks cover every time interval that repeats weekly or monthly. */
const SEARCHED_MS = 5 * 7 * 24 * 3_600_000;
/** The maximum number of gaps that one warning lists. */
const MAX_LISTED = 3;

/** Finds unused schedules, and gaps in the next five weeks during which no one is on call. */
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
    const gaps = yield* findGaps(schedule, nowMs);
    if (gaps.length === 0) continue;
    const others = gaps.length > MAX_LISTED ? `, and ${gaps.length - MAX_LISTED} more in the next five weeks` : '';
    const advice = schedule.rotations.some(({ active }) => active === null)
      ? 'choose an earlier "start"'
      : 'add a rotation without active_time_intervals at the end';
    report('schedule-gap', `${name}: no one is on call ${gaps.slice(0, MAX_LISTED).join(', ')}${others}: ${advice}`);
  }
  return findings;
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
