import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { type NotifierOptions } from '@tocsin/notifier/app/notifier-options';
import { type Started } from '../../support/started';
import { type Arrival, gist, WebhookSink } from '../../support/webhook-sink';
import { ClockedNotifier } from './clocked-notifier';

/** Start of every run: noon of a Monday. */
export const NOON_MS = Date.UTC(2026, 0, 5, 12);

/** A notifier in simulated time, and a webhook that records its notifications. */
export class NotifierRun {
  private readonly instants = new Map<Arrival, number>();

  private constructor(
    readonly notifier: ClockedNotifier,
    readonly sink: WebhookSink,
  ) {
    notifier.receiver = sink;
    sink.onArrival((arrival) => this.instants.set(arrival, notifier.clock.nowMs()));
  }

  /** `config` gets the URL of the webhook, which ends with a slash. */
  static async start(
    started: Started,
    config: (url: string) => string,
    options: Partial<NotifierOptions> = {},
    made = new ClockedNotifier(new FakeClock(NOON_MS), options),
  ): Promise<NotifierRun> {
    const sink = await started.add(WebhookSink.start());
    const run = new NotifierRun(await started.add(made), sink);
    await run.notifier.start(config(sink.url));
    return run;
  }

  /** Accepted notifications, such as `30s team firing a, b; resolved c`. The second word is the path of the URL, if
   *  any. */
  get notifications(): string[] {
    return this.sink.accepted.map((arrival) => this.line(arrival));
  }

  /** All attempts, in the same format. */
  get attempts(): string[] {
    return this.sink.arrivals.map((arrival) => this.line(arrival));
  }

  /** Accepted notifications without their times. */
  get gists(): string[] {
    return this.notifications.map((line) => line.replace(/^\S+ /, ''));
  }

  private line(arrival: Arrival): string {
    const seconds = ((this.instants.get(arrival) ?? NaN) - NOON_MS) / 1_000;
    return [`${seconds}s`, arrival.path.slice(1), gist(arrival)].filter((part) => part !== '').join(' ');
  }
}
