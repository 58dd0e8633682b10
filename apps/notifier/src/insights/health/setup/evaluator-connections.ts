import type { AlertSending, Member, MemberReport, SetupProblem } from '@tocsin/api/health';
import { setNewest } from '@tocsin/common/collections';
import { hasPassed } from '@tocsin/common/time/set-back';
import type { MemberProblem } from './setup-checks';

/** How long an evaluator and a notifier may take to find each other after one of them has started or reconnected. */
const CONNECT_MS = 15_000;

/** How long a heartbeat shows that an evaluator uses this Redis. The checks run at least once a minute. */
const HEARTBEAT_PROOF_MS = 90_000;

const MAX_REMEMBERED = 100;

/** What a notifier knows about its side of the connections. */
interface NotifierSide {
  /** This notifier, and the members that have a heartbeat in its Redis. */
  readonly members: readonly Member[];
  /** When this notifier started, or last reconnected to Redis, in epoch ms. */
  readonly listeningSinceMs: number;
  /** Null if Redis is available or isn't used. */
  readonly redisUnavailableSinceMs: number | null;
}

/** Checks that each evaluator shares this notifier's process or queue, or has a notifier's URL that works. */
export class EvaluatorConnections {
  /** When each evaluator was last seen in this notifier's Redis. One that misses a heartbeat hasn't moved elsewhere. */
  private readonly seenAtMsByName = new Map<string, number>();

  /** Returns a problem for each evaluator among `all` whose alerts go nowhere. */
  check(all: readonly Member[], side: NotifierSide, nowMs: number): MemberProblem[] {
    const inRedis = side.members.filter(({ role }) => role === 'evaluator');
    for (const { name } of inRedis) setNewest(this.seenAtMsByName, MAX_REMEMBERED, name, nowMs);
    return all.flatMap((member) => {
      const { name, report } = member;
      if (report?.sending === undefined || isConnected(name, report.sending, side)) return [];
      const status = this.mayBeConnecting(name, report, side, nowMs) ? 'pending' : 'critical';
      return [{ member, problem: describeProblem(report.sending, status) }];
    });
  }

  private mayBeConnecting(
    name: string,
    { sending, startedAt }: MemberReport,
    side: NotifierSide,
    nowMs: number,
  ): boolean {
    const seenAtMs = this.seenAtMsByName.get(name);
    const hasNoWay = seenAtMs === undefined && !sending?.isQueued && !sending?.hasUrls;
    if (hasNoWay) return false;
    if (sending?.isQueued && seenAtMs !== undefined && !hasPassed(HEARTBEAT_PROOF_MS, seenAtMs, nowMs)) return true;
    return [Date.parse(startedAt), side.listeningSinceMs].some((sinceMs) => !hasPassed(CONNECT_MS, sinceMs, nowMs));
  }
}

function isConnected(name: string, sending: AlertSending, { members, redisUnavailableSinceMs }: NotifierSide): boolean {
  if (sending.hasUrls && sending.urlError === null) return true;
  // The notifier and the evaluator of one process have the same name.
  const isMember = (role: Member['role']): boolean => members.some((one) => one.role === role && one.name === name);
  if (sending.isInProcess && isMember('notifier')) return true;
  // Without Redis, the notifier sees no heartbeats, and the storage check fails instead.
  return sending.isQueued && (isMember('evaluator') || redisUnavailableSinceMs !== null);
}

function describeProblem(sending: AlertSending, status: SetupProblem['status']): SetupProblem {
  const title = "The evaluator's alerts don't reach this notifier";
  return { kind: 'no-notifier', check: 'rules', status, summary: 'Alerts not sent', title, fix: describeFix(sending) };
}

function describeFix({ urlError, isHttpOnly }: AlertSending): string {
  if (urlError !== null) return `correct --notifier.url or alerting.alertmanagers (${urlError})`;
  if (isHttpOnly) return 'remove --notifier.queue=never, or set --notifier.url';
  return 'set --notifier.url, or use the same REDIS_URL, database, and --redis.prefix as on the notifier';
}
