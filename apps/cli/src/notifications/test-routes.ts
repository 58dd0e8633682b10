import { dirname, resolve } from 'node:path';
import { formatCount } from '@tocsin/common/format-count';
import { describeError } from '@tocsin/common/log/log';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { type Labels, formatLabelSet } from '@tocsin/labels/label-set';
import {
  type ActualGroup,
  type ActualRouteNotification,
  type Difference,
  type ExpectedGroup,
  type ExpectedRouteNotification,
  findDifferences,
  hasDifferences,
  loadYamlFile,
  parseRouteTests,
  type RouteTestDifferences,
  runRouteTest,
} from '@tocsin/notifier/simulation';
import { type Console, requireOk, type RunCommand, UsageError } from '../command-line/command';
import type { FlagValues } from '../command-line/parse-flags';
import { loadLocalConfig } from '../options/local-config';

/**
 * Runs `tocsin test routes`. See `docs/reference/test-files.md` for the format of the files. Returns 1 if a test fails
 * or a file is invalid, and throws only unexpected errors.
 */
export const testRoutes: RunCommand = async (flags, files, console) => {
  const count = { passed: 0, failed: 0 };
  let unreadable = 0;
  for (const file of files) {
    console.out(`${file}\n`);
    try {
      await testFile(file, flags, console, count);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      console.err(`${describeError(error)}\n`);
      unreadable++;
    }
  }
  const { passed, failed } = count;
  const unreadableText = unreadable === 0 ? '' : `, ${formatCount(unreadable, 'file')} could not be run`;
  console.out(`\n${passed} passed, ${failed} failed${unreadableText}\n`);
  return failed + unreadable === 0 ? 0 : 1;
};

async function testFile(
  file: string,
  flags: FlagValues,
  console: Console,
  count: { passed: number; failed: number },
): Promise<void> {
  const configFile = flags.text('config.file');
  const loaded = await loadYamlFile(file, parseRouteTests);
  const { config: configOfFile, tests } = requireOk(loaded).value;
  if (configOfFile === null && configFile === '') {
    throw new UsageError(`${file}: no configuration: add the key config, or --config.file`);
  }
  const config = await loadLocalConfig(configFile || resolve(dirname(file), configOfFile ?? ''), flags);
  for (const test of tests) {
    const found = findDifferences(test, await runRouteTest(config, test));
    const isPassed = !hasDifferences(found);
    console.out(`  ${isPassed ? 'ok  ' : 'FAIL'}  ${test.name}\n`);
    for (const line of differenceLines(found, test.scenario.startMs)) console.out(`        ${line}\n`);
    if (isPassed) count.passed++;
    else count.failed++;
  }
}

function differenceLines(differences: RouteTestDifferences, startMs: number): string[] {
  const { receivers, groups, notifications } = differences;
  return [
    ...section('receivers', receivers, (name) => name),
    ...section('groups', groups, groupText),
    ...section('notifications', notifications, (notification) => notificationText(notification, startMs)),
  ];
}

function section<Expected, Actual>(
  title: string,
  { missing, extra }: Difference<Expected, Actual>,
  text: (item: Expected | Actual) => string,
): string[] {
  if (missing.length + extra.length === 0) return [];
  return [
    `${title} (- expected, + actual)`,
    ...missing.map((item) => `  - ${text(item)}`),
    ...extra.map((item) => `  + ${text(item)}`),
  ];
}

function groupText({ receiver, labels, alerts }: ExpectedGroup | ActualGroup): string {
  const groupLabels = labels === undefined ? 'any labels' : formatLabelSet(labels);
  return [receiver ?? 'any receiver', groupLabels, alertsText(alerts)].join('  ');
}

function notificationText(notification: ExpectedRouteNotification | ActualRouteNotification, startMs: number): string {
  const { atMs, receiver, status, reason, alerts } = notification;
  const at = atMs === undefined ? 'any time' : formatPrometheusDuration(Math.max(0, atMs - startMs));
  const parts = [at, receiver ?? 'any receiver', status ?? 'any status', alertsText(alerts)];
  return [...parts, ...(reason === undefined ? [] : [`(${reason})`])].join('  ');
}

function alertsText(alerts: readonly Labels[] | undefined): string {
  if (alerts === undefined) return 'any alerts';
  return alerts.length === 0 ? 'no alerts' : alerts.map(formatLabelSet).join(' ');
}
