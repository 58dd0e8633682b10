import { dirname, resolve } from 'node:path';
import { didYouMean } from '@tocsin/common/errors/input-errors';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { getLastEvalTimeMs, type RuleTest, type RuleTestFile } from '@tocsin/evaluator/rule-tests';
import { quote } from '@tocsin/go/text/quote';
import { type Labels, formatLabelSet } from '@tocsin/labels/label-set';
import type {
  ActualNotification,
  ExpectedNotification,
  NotificationDifference,
  Scenario,
} from '@tocsin/notifier/simulation';
import type { AlertsMessage } from '@tocsin/state/queue/alerts.queue';
import { UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { loadLocalConfig } from '../options/local-config';

/**
 * A function that checks a rule test's `exp_notifications` by simulating the notifier with the alerts that the rules
 * sent. It returns one message for each failure.
 */
export type NotificationTester = (test: RuleTest, sent: readonly AlertsMessage[]) => Promise<readonly string[]>;

/**
 * Creates the checker for `exp_notifications` in the test file at `path`. Configuration errors become test failures.
 */
export async function openNotificationTester(
  path: string,
  file: RuleTestFile,
  flags: FlagValues,
): Promise<NotificationTester> {
  if (file.tests.every(({ notifications }) => notifications.length === 0)) return async () => [];
  if (file.alertmanagerConfig === null) {
    return async () => ['    exp_notifications needs alertmanager_config at the top of the file'];
  }
  const config = await loadLocalConfig(resolve(dirname(path), file.alertmanagerConfig), flags).catch(
    (error: unknown) => {
      if (error instanceof UsageError) return error.message;
      throw error;
    },
  );
  if (typeof config === 'string') return async () => [config];
  const { simulateNotifications, findNotificationDifferences } = await import('@tocsin/notifier/simulation');
  const receivers = config.receivers.map(({ name }) => name);
  return async (test, sent) => {
    if (test.notifications.length === 0) return [];
    // Reject unknown receivers, because a test that expects no notification for one would always pass.
    const tested = new Set(test.notifications.map(({ receiver }) => receiver));
    const unknown = [...tested].filter((name) => !receivers.includes(name));
    if (unknown.length > 0) return unknown.map((name) => unknownReceiverText(name, receivers, test.name));
    const notifications = await simulateNotifications(config, await buildScenario(test, sent, file.intervalMs));
    const differences = findNotificationDifferences(test.notifications, notifications, file.intervalMs);
    return differences.map((difference) => differenceText(difference, notifications, test.name));
  };
}

/** Builds a simulation scenario from the sent alerts. It runs until the end of the test's last evaluation interval. */
async function buildScenario(test: RuleTest, sent: readonly AlertsMessage[], intervalMs: number): Promise<Scenario> {
  const { toReceivedAlert } = await import('@tocsin/notifier/simulation');
  const { startMs } = test;
  const endMs = startMs + (Math.floor(getLastEvalTimeMs(test) / intervalMs) + 1) * intervalMs - 1;
  const alerts = sent.flatMap(({ slotMs, alerts }) =>
    alerts.map((alert) => ({ atMs: slotMs, alert: toReceivedAlert(alert, slotMs, slotMs) })),
  );
  return { startMs, endMs, alerts, silences: [], acknowledgements: [] };
}

function unknownReceiverText(receiver: string, known: readonly string[], name: string): string {
  const error = `alertmanager_config has no receiver ${quote(receiver)}${didYouMean(receiver, known)}`;
  return [...nameLines(name), `    exp_notifications: ${error}`].join('\n');
}

function nameLines(name: string): string[] {
  return name === '' ? [] : [`    name: ${name},`];
}

function differenceText(
  { receiver, fromMs, untilMs, missing, extra }: NotificationDifference,
  all: readonly ActualNotification[],
  name: string,
): string {
  const period = `${formatPrometheusDuration(fromMs)} to ${formatPrometheusDuration(untilMs)}`;
  return [
    ...nameLines(name),
    `    receiver: ${receiver}, time: ${period}`,
    `        exp: ${missing.map(expectedText).join('\n             ') || 'no other notification'}`,
    `        got: ${extra.map(sentText).join('\n             ') || 'no other notification'}`,
    all.length === 0 ? '        No notifications were sent in this test.' : '        All notifications of this test:',
    ...all.map((one) => `          ${formatPrometheusDuration(one.atMs)}  ${one.receiver}  ${alertsText(one)}`),
  ].join('\n');
}

function expectedText(notification: ExpectedNotification): string {
  const { textPattern } = notification;
  return alertsText(notification) + (textPattern === null ? '' : `, text matches ${textPattern}`);
}

function sentText(notification: ActualNotification): string {
  return `${alertsText(notification)}, text: ${notification.texts.map((text) => JSON.stringify(text)).join(' ')}`;
}

function alertsText({ firing, resolved }: { firing: readonly Labels[]; resolved: readonly Labels[] }): string {
  const parts = [
    ['firing', firing],
    ['resolved', resolved],
  ] as const;
  return parts
    .filter(([, alerts]) => alerts.length > 0)
    .map(([state, alerts]) => `${state} ${alerts.map(formatLabelSet).join(' ')}`)
    .join(', ');
}
