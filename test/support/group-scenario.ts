import { postAlerts } from './alertmanager-api';
import { anAlert, toResolved } from './alerts';
import { type Timers } from './configs';
import { type Downtime } from './downtime';
import { type Arrival, gist, type WebhookSink } from './webhook-sink';
import { sleep, waitFor } from './wait-for';

/** Deviation of arrival times that is normal on a busy machine, ms. */
const EARLY_MS = 100;
const LATE_MS = 1_500;

/** Maximum time between a receiver's response and the sender's record of it, ms. */
const RECORD_MS = 150;

/** When a notification counts as lost, ms. It allows for several slow starts; `timingProblems` finds late ones. */
const LIMIT_MS = 180_000;

/** First attempt to post an alert, and its acceptance by a notifier, epoch ms. */
interface Posted {
  triedAtMs: number;
  acceptedAtMs: number;
}

/**
 * The notifications of one group while processes are killed: first `a` fires, then `b`, too. After repeat_interval, the
 * notification is repeated. Then both resolve.
 */
export class GroupScenario {
  private readonly alertA;
  private readonly alertB;

  constructor(
    readonly name: string,
    private readonly sink: WebhookSink,
    private readonly timers: Required<Timers>,
    private readonly downtime: Downtime,
  ) {
    this.alertA = anAlert({ alertname: 'a', group: name });
    this.alertB = anAlert({ alertname: 'b', group: name });
  }

  /** When the first notification is due, epoch ms. */
  get firstDueMs(): number {
    return Date.parse(this.alertA.startsAt ?? '') + this.timers.groupWaitMs;
  }

  /** Posts each alert to every notifier until one accepts it. Returns the problems found. */
  async run(urls: readonly string[]): Promise<string[]> {
    const first = await postUntilAccepted(urls, [this.alertA]);
    await this.waitForNotification('a notification of a', (text) => text.startsWith('firing a'));
    await sleep(500);
    const joined = await postUntilAccepted(urls, [this.alertB]);
    await this.waitForNotification('a notification of b', (text) => text === 'firing a, b');
    await waitFor('the repeated notification', () => this.scheduled().filter(isBothFiring).length >= 2, {
      limitMs: LIMIT_MS,
    });
    await sleep(500);
    const closed = await postUntilAccepted(urls, toResolved([this.alertA, this.alertB]));
    await this.waitForNotification('the resolved notification', (text) => text === 'resolved a, b');
    await sleep(this.timers.groupIntervalMs + LATE_MS);
    return [...this.orderProblems(), ...this.repeatProblems(), ...this.timingProblems(first, joined, closed)];
  }

  private arrivals(): readonly Arrival[] {
    return this.sink.ofGroup(this.name);
  }

  /** Notifications without those repeated because of a crash. */
  private scheduled(): Arrival[] {
    return this.arrivals().filter((arrival, index, all) => !this.isCrashRepeat(arrival, all[index - 1]));
  }

  private isCrashRepeat(arrival: Arrival, before: Arrival | undefined): boolean {
    if (before === undefined || gist(before) !== gist(arrival)) return false;
    return arrival.atMs - before.atMs < this.timers.repeatIntervalMs - EARLY_MS;
  }

  private waitForNotification(what: string, isIt: (text: string) => boolean): Promise<unknown> {
    return waitFor(what, () => this.arrivals().some((arrival) => isIt(gist(arrival))), {
      limitMs: LIMIT_MS,
    });
  }

  private orderProblems(): string[] {
    const order = ['firing a', 'firing a, b', 'resolved a, b'];
    const sent = this.arrivals().map((arrival) => order.indexOf(gist(arrival)));
    return sent.every((step, index) => step >= (sent[index - 1] ?? 0)) ? [] : ['notifications in the wrong order'];
  }

  /** A crash may repeat the notification in flight, once. No other may be repeated before repeat_interval. */
  private repeatProblems(): string[] {
    const all = this.arrivals();
    const unexcused = all.filter((arrival, index) => {
      const before = all[index - 1];
      if (before === undefined || !this.isCrashRepeat(arrival, before)) return false;
      return !this.downtime.wasInFlight(before.atMs, before.respondedAtMs, RECORD_MS);
    });
    return unexcused.map((arrival) => `"${gist(arrival)}" was repeated although it was not in flight at a crash`);
  }

  private timingProblems(first: Posted, joined: Posted, closed: Posted): string[] {
    const { groupWaitMs, groupIntervalMs, repeatIntervalMs } = this.timers;
    const all = this.arrivals();
    const sent = this.scheduled();
    const [opening] = sent;
    const bothFiring = sent.filter(isBothFiring);
    const [withB, repeat] = bothFiring;
    const end = sent.find((arrival) => gist(arrival) === 'resolved a, b');
    if (!opening || !withB || !repeat || !end) return ['a notification was lost'];
    const lastSentB = all.filter(isBothFiring).findLast(({ atMs }) => atMs < repeat.atMs) ?? withB;

    return [
      ...this.outside('group_wait', opening, this.firstDueMs, first.acceptedAtMs + groupWaitMs),
      ...(opening === withB
        ? []
        : this.outside(
            'group_interval (new alert)',
            withB,
            this.firstDueMs + groupIntervalMs,
            joined.acceptedAtMs + groupIntervalMs,
          )),
      ...this.outside(
        'repeat_interval',
        repeat,
        withB.atMs + repeatIntervalMs,
        lastSentB.atMs + repeatIntervalMs + groupIntervalMs,
      ),
      ...this.outside('group_interval (resolved)', end, closed.triedAtMs, closed.acceptedAtMs + groupIntervalMs),
    ];
  }

  private outside(timer: string, { atMs }: Arrival, earliestMs: number, latestMs: number): string[] {
    if (atMs < earliestMs - EARLY_MS) return [`${timer} was cut short by ${earliestMs - atMs} ms`];
    const lateMs = atMs - latestMs - this.downtime.excuses(latestMs, atMs);
    return lateMs > LATE_MS ? [`${timer} was exceeded by ${lateMs} ms`] : [];
  }

  /** All events of the group since its first alert was posted, for the message of a failed test. */
  history(): string {
    const startMs = this.firstDueMs - this.timers.groupWaitMs;
    const lines = this.arrivals().map((arrival) => ({
      atMs: arrival.atMs,
      text: `sent ${gist(arrival)} (responded ${describeResponse(arrival)})`,
    }));
    for (const { killedAtMs, readyAtMs } of this.downtime.crashes) {
      lines.push({ atMs: killedAtMs, text: `kill -9, ready after ${readyAtMs - killedAtMs} ms` });
    }
    return lines
      .sort((a, b) => a.atMs - b.atMs)
      .map(({ atMs, text }) => `  ${String(atMs - startMs).padStart(7)} ms  ${text}`)
      .join('\n');
  }
}

function describeResponse({ atMs, respondedAtMs }: Arrival): string {
  return respondedAtMs === null ? 'never' : `after ${respondedAtMs - atMs} ms`;
}

function isBothFiring(arrival: Arrival): boolean {
  return gist(arrival) === 'firing a, b';
}

async function postUntilAccepted(urls: readonly string[], alerts: Parameters<typeof postAlerts>[1]): Promise<Posted> {
  const triedAtMs = Date.now();
  for (;;) {
    const tries = await Promise.allSettled(urls.map((url) => postAlerts(url, alerts)));
    if (tries.some(({ status }) => status === 'fulfilled')) return { triedAtMs, acceptedAtMs: Date.now() };
    if (Date.now() > triedAtMs + LIMIT_MS) throw new Error('no notifier accepts alerts', { cause: tries });
    await sleep(100);
  }
}
