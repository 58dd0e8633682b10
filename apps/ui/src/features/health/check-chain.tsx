import { type CheckName, type HealthCheck, isFailing, type StatusHistory } from '@tocsin/api/health';
import { countIf } from '@tocsin/common/collections';
import type { ComponentType } from 'react';
import { ChevronIcon, FileIcon, PulseIcon, SendIcon, ServerIcon, TargetIcon } from '../../components/icons';
import { HealthSentence } from './health-text';
import { CHECKS, TONES } from './health-view';
import classes from './health.module.css';

const CHECK_ICONS: Readonly<Record<CheckName, ComponentType>> = {
  targets: TargetIcon,
  rules: PulseIcon,
  senders: ServerIcon,
  configuration: FileIcon,
  notifications: SendIcon,
  buttons: SendIcon,
  storage: ServerIcon,
  cluster: ServerIcon,
  processes: ServerIcon,
  memory: ServerIcon,
};

/**
 * Renders the checks side by side, in the order in which an alert passes them. Senders, storage and processes are
 * shown elsewhere, so the chain includes the `senders` check only while Tocsin is waiting for its first alert.
 */
export function CheckChain({ checks }: { checks: readonly HealthCheck[] }) {
  const shown = checks.filter(({ name, status }) =>
    name === 'senders' ? status === 'pending' : !['storage', 'cluster', 'processes'].includes(name),
  );
  return (
    <ol className={classes.chain} aria-label="Checks">
      {shown.map(({ name, status, summary, detail, history }, index) => {
        const Icon = CHECK_ICONS[name];
        return (
          <li key={name}>
            {index > 0 && <ChevronIcon />}
            <a href={CHECKS[name].href}>
              <span className={classes.name}>
                <Icon /> {CHECKS[name].title}
              </span>
              <b data-tone={status === 'ok' ? undefined : TONES[status]}>{summary}</b>
              <small>
                <HealthSentence text={detail} />
              </small>
              <HistoryTicks history={history} />
              <span className="axis for-desktop" aria-hidden>
                <span>24h ago</span>
                <span>now</span>
              </span>
            </a>
          </li>
        );
      })}
    </ol>
  );
}

/** Renders one tick for each of the last 24 hours, in the color of its worst status. */
export function HistoryTicks({ history }: { history: StatusHistory }) {
  const failed = countIf(history, (status) => status !== null && isFailing(status));
  const label = failed === 0 ? 'No known failure in the last 24 hours' : `Failed in ${failed} of the last 24 hours`;
  return (
    <span className={classes.ticks} role="img" aria-label={label} title={label}>
      {history.map((status, hour) => (
        <i key={hour} data-status={status} />
      ))}
    </span>
  );
}
