import { parsePrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import { type IntegrationSummary, type Explanation } from '@tocsin/api/explanation';
import { UNTIL_RESOLVED } from '@tocsin/api/silences';
import { type SinkBehavior } from '../../support/webhook-sink';
import { type NotifierRun } from '../support/notifier-run';

/** A situation that users ask about, and the explanation that they get. */
export interface Situation {
  readonly what: string;
  /** Settings that differ from the defaults. */
  readonly config?: SituationConfig;
  /** What happens from noon on. */
  readonly steps: readonly Step[];
  /** The time that the question is about. Default: now. */
  readonly at?: string;
  readonly state: IntegrationSummary['state'];
  readonly answer: string;
}

export interface SituationConfig {
  /** Fields of the route, such as `on_muted: close`. */
  readonly route?: string;
  /** Fields of the webhook, such as `send_resolved: false`. */
  readonly webhook?: string;
  /** Further sections of the file. */
  readonly sections?: string;
}

export type Step = (run: NotifierRun) => Promise<unknown>;

/** The alert that the questions are about. */
export const LABELS = { alertname: 'DiskFull', instance: 'db1' };

export const configOf =
  ({ route = '', webhook = '', sections = '' }: SituationConfig) =>
  (url: string): string =>
    `
route: { receiver: team${route && `, ${route}`} }
receivers: [{ name: nobody }, { name: team, webhook_configs: [{ url: "${url}"${webhook && `, ${webhook}`} }] }]
${sections}
`;

export const fires = (labels: Readonly<Record<string, string>> = LABELS): Step => {
  const { alertname = '', ...others } = labels;
  return ({ notifier }) => notifier.fire([alertname], others, 24 * 3_600_000);
};

export const resolves: Step = ({ notifier }) => {
  const { alertname, ...others } = LABELS;
  return notifier.resolve([alertname], others);
};

/** From a sender whose clock is slow. */
export const arrivesEnded: Step = ({ notifier }) => {
  const nowMs = notifier.clock.nowMs();
  return notifier.post([{ labels: LABELS, startsAtMs: nowMs - 600_000, endsAtMs: nowMs - 300_000 }]);
};

/** Such as `40s`. */
export const passes = (duration: string): Step => {
  const read = parsePrometheusDuration(duration);
  if (!read.ok) throw new Error(read.error);
  return ({ notifier }) => notifier.pass(read.ms);
};

export const isSilenced =
  (forMs = 7_200_000, annotations = {}, label = { name: 'instance', value: 'db1' }): Step =>
  ({ notifier }) => {
    const nowMs = notifier.clock.nowMs();
    return notifier.request('POST', '/api/v2/silences', {
      matchers: [{ ...label, isRegex: false, isEqual: true }],
      startsAt: formatRfc3339Millis(nowMs),
      endsAt: formatRfc3339Millis(nowMs + forMs),
      createdBy: 'jane',
      comment: 'moving eu1',
      annotations,
    });
  };

export const isSilencedUntilResolved: Step = isSilenced(7 * 24 * 3_600_000, UNTIL_RESOLVED);

export const receiverBehaves =
  (behavior: SinkBehavior): Step =>
  ({ sink }) =>
    sink.behave(behavior);

export async function explain(
  { notifier }: NotifierRun,
  labels: Readonly<Record<string, string>> = LABELS,
  at: string | null = null,
): Promise<Explanation> {
  return (await notifier.request('POST', '/api/tocsin/v1/explain', { labels, at })) as Explanation;
}
