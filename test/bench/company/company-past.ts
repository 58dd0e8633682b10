// The timeline of a company, with the shapes and the mix of events that a real notifier has recorded for it.
import { DAY_MS, HOUR_MS } from '@tocsin/common/time/units';
import type { TimelineEvent } from '@tocsin/notifier/storage/timeline/timeline-event';
import { type Company, COMPANY_TEAMS, type CompanyAlert, type CompanyGroup } from './company';

/** At full size. */
const ALERTS_PER_DAY = 10_000;

/** Each group is checked for a due notification once in this many new alerts. */
const STEPS_PER_FLUSH = 30;

interface FiringGroup extends CompanyGroup {
  readonly id: string;
  readonly repeatMs: number;
  readonly alerts: CompanyAlert[];
  notifiedAtMs: number;
  change: { readonly added: CompanyAlert; readonly ended: CompanyAlert } | null;
}

/** Plays a past in which each new alert replaces another one, and deployments add 4,000 silences a day. */
export class CompanyPast {
  private readonly groups: readonly FiringGroup[];

  constructor(
    private readonly company: Company,
    private readonly fromMs: number,
  ) {
    const { random } = company;
    this.groups = company.groups.map((group, index) => ({
      ...group,
      id: company.createHex(24),
      repeatMs: index % 7 < 5 ? 4 * HOUR_MS : DAY_MS,
      alerts: Array.from({ length: random.integer(1, 9) }, () => company.createAlert(group, fromMs)),
      notifiedAtMs: fromMs - random.integer(0, 4 * HOUR_MS),
      change: null,
    }));
  }

  /** Returns the alerts that fire at the time that `play` has reached. */
  listFiring(): CompanyAlert[] {
    return this.groups.flatMap(({ alerts }) => alerts);
  }

  /** Yields batches of events, oldest first. */
  *play(toMs: number): Generator<TimelineEvent[]> {
    const { company, groups, fromMs } = this;
    const stepMs = Math.round((DAY_MS / ALERTS_PER_DAY) * (COMPANY_TEAMS / company.teams.length));
    for (let step = 0; fromMs + (step + 1) * stepMs < toMs; step++) {
      let atMs = fromMs + step * stepMs;
      const tick = (): number => (atMs += company.random.integer(1, 600));
      yield this.replaceAlert(company.pick(groups), tick());
      for (let index = step % STEPS_PER_FLUSH; index < groups.length; index += STEPS_PER_FLUSH) {
        const group = groups[index]!;
        if (group.change !== null || atMs - group.notifiedAtMs > group.repeatMs) yield this.notify(group, tick());
      }
      if (step % 5 < 2) yield [this.silence(tick())];
    }
  }

  private replaceAlert(group: FiringGroup, atMs: number): TimelineEvent[] {
    const { company } = this;
    const ended = company.pick(group.alerts, 2);
    const added = company.createAlert(group, atMs - company.random.integer(0, 900));
    group.alerts[group.alerts.indexOf(ended)] = added;
    group.change = { added, ended };
    const alerts = [{ ...ended, endsAtMs: atMs - company.random.integer(0, 900) }];
    return [
      {
        atMs,
        kind: 'received',
        fingerprints: [ended.fingerprint],
        message: `resolved: ${group.rule.name} (its sender resolved it)`,
        detail: { change: 'resolved', because: 'sender', alerts },
      },
      {
        atMs,
        kind: 'received',
        fingerprints: [added.fingerprint],
        message: `firing: ${group.rule.name}`,
        detail: { change: 'started' },
      },
    ];
  }

  private notify(group: FiringGroup, atMs: number): TimelineEvent[] {
    const { id, team, rule, cluster, alerts, change, isPaging } = group;
    const reason = change ? 'new alerts added' : 'repeat interval elapsed';
    const why = change
      ? `${reason}: {instance="${change.added.labels['instance']}", pod="${change.added.labels['pod']}"}`
      : reason;
    const receiver = isPaging ? `engineer.${team}` : `${team}-chat`;
    const integration = `${receiver}/slack/0`;
    const sequence = atMs - this.company.random.integer(0, 900);
    const resolved = change ? [change.ended.fingerprint] : [];
    const fingerprints = [...alerts.map(({ fingerprint }) => fingerprint), ...resolved];
    const route = `{}/{team=~"${team}|${team}-legacy"}/{severity=~"warning|critical"}`;
    const common = {
      fingerprints,
      group: id,
      groupKey: `${route}:{alertname="${rule.name}", cluster="${cluster}"}`,
      receiver,
      integration,
    };
    const state = { key: `${id}|${integration}`, value: `${reason}, after ${group.notifiedAtMs}` };
    const page = isPaging && {
      messageId: this.company.createHex(64),
      calledAtMs: sequence,
      groupReceiver: `${team}-pager`,
    };
    const detail = {
      reason,
      sequence,
      groupLabels: { alertname: rule.name, cluster },
      ...page,
      attempts: 1,
      ...(change && { resolved }),
    };
    group.notifiedAtMs = atMs;
    group.change = null;
    return [
      {
        ...common,
        state,
        atMs: sequence,
        kind: 'verdict',
        message: `notification due: ${why}`,
        detail: { verdict: reason },
      },
      {
        ...common,
        atMs,
        kind: 'delivered',
        message: `notified ${receiver} by slack (${why}): ${alerts.length} firing`,
        detail,
      },
    ];
  }

  private silence(atMs: number): TimelineEvent {
    const silence = this.company.createSilence();
    const message = `silence ${silence.matchers} created by ${silence.createdBy}: ${silence.comment}`;
    return {
      atMs,
      kind: 'silence',
      message,
      detail: { action: 'created', ...silence, startsAtMs: atMs, endsAtMs: atMs + 2 * HOUR_MS },
    };
  }
}
