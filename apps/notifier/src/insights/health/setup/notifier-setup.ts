import type { SetupProblem } from '@tocsin/api/health';
import { unique } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { formatFinding } from '@tocsin/config/yaml-document';
import { checkLossySettings, describeCorrection } from '@tocsin/state/instance/member-report';
import type { LintFinding, NotifierConfig } from '../../../config/notifier-config';
import { listUsedReceivers } from '../../../config/used-receivers';
import { formatNames } from '../check-result';
import type { SecretFile } from './secret-files';

/** A secret file, and why it can't be used. */
export interface UnreadableFile extends SecretFile {
  readonly error: string;
}

/** Reports the secret files that can't be read. `unreadable` is null while they are being read for the first time. */
export function checkSecretFiles(unreadable: readonly UnreadableFile[] | null): SetupProblem[] {
  const subject = { kind: 'secret-unreadable', check: 'configuration' } as const;
  if (unreadable === null) {
    const title = 'The secret files are still being read';
    return [{ ...subject, status: 'pending', summary: 'Checking', title, fix: 'check their disk if this lasts' }];
  }
  const [first, ...others] = unreadable;
  if (first === undefined) return [];
  const names = formatNames(unique(unreadable.flatMap(({ receivers }) => receivers)));
  const more = others.length === 0 ? '' : ` and ${formatCount(others.length, 'other')}`;
  return [
    {
      ...subject,
      status: 'critical',
      summary: 'Secret unreadable',
      title: `Notifications to ${names} need a secret that can't be read`,
      fix: `fix the file ${first.path} (${first.error})${more}`,
    },
  ];
}

/** Reports the settings that the notifier ignores, such as the escalation policy of a receiver that is gone. */
export function checkIgnoredSettings(lint: readonly LintFinding[], configFile: string): SetupProblem[] {
  const ignored = lint.filter(({ code }) => code === 'setting-ignored');
  if (ignored.length === 0) return [];
  return [
    {
      kind: 'setting-ignored',
      check: 'configuration',
      status: 'warning',
      summary: 'Partly ignored',
      title: `${formatCount(ignored.length, 'setting is', 'settings are')} ignored, so people may not be paged`,
      fix: describeCorrection(ignored.map((finding) => formatFinding(configFile, finding))),
    },
  ];
}

/** Pending, because packages are installed with such a configuration. */
const NO_INTEGRATIONS: SetupProblem = {
  kind: 'no-integrations',
  check: 'notifications',
  status: 'pending',
  summary: 'No one to notify',
  title: 'No receiver in use has an integration',
  fix: 'add one, such as email_configs, and route alerts to its receiver',
};

/** Reports a configuration that notifies no one, or else the lint warnings that mean that a notification can't be sent. */
export function checkLint(config: NotifierConfig, configFile: string): SetupProblem[] {
  const { lint, receivers } = config;
  const used = listUsedReceivers(config);
  if (!receivers.some(({ name, integrations }) => used.has(name) && integrations.length > 0)) return [NO_INTEGRATIONS];
  const lossy = lint.filter(({ code, losesAlerts }) => losesAlerts || code === 'inhibit-each-other');
  return checkLossySettings(lossy.map((finding) => formatFinding(configFile, finding)));
}

/** Prometheus gives an alert four minutes, so this warns well before alerts have ended when they arrive. */
const SKEW_LIMIT_MS = 60_000;

/** Compares this machine's clock with that of Redis. `skewMs` is positive if this machine is ahead. */
export function checkClocks(skewMs: number): SetupProblem[] {
  const roundedMs = Math.round(Math.abs(skewMs) / 1_000) * 1_000;
  if (roundedMs < SKEW_LIMIT_MS) return [];
  const difference = `${formatPrometheusDuration(roundedMs)} ${skewMs < 0 ? 'ahead of' : 'behind'}`;
  return [
    {
      kind: 'clocks-differ',
      check: 'storage',
      status: 'warning',
      summary: 'Clocks differ',
      title: `The clock of Redis is ${difference} the notifier's, so alerts may be lost or late`,
      fix: 'synchronize the clock, and do the same on the Redis server, because either clock may be wrong',
    },
  ];
}
