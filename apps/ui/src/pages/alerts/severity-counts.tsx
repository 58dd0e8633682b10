import { type AlertClass, byUrgency } from '../../live/alert-properties';
import classes from './alert-rows.module.css';
import { VisuallyHidden } from '@mantine/core';

const words = {
  critical: 'critical',
  warning: 'warning',
  none: 'other',
  info: 'info',
  acknowledged: 'acknowledged',
  suppressed: 'suppressed',
} as const satisfies Record<AlertClass, string>;

/** Coloured numbers of alerts. Screen readers also get the severity. */
export function SeverityCounts({ counts }: { counts: Readonly<Record<AlertClass, number>> }) {
  return (
    <span className={classes.counts}>
      {byUrgency
        .filter((severity) => counts[severity] > 0)
        .map((severity) => (
          <span
            key={severity}
            className={classes.count}
            data-severity={severity}
            title={`${counts[severity]} ${words[severity]}`}
          >
            {counts[severity]}
            <VisuallyHidden> {words[severity]}</VisuallyHidden>
          </span>
        ))}
    </span>
  );
}
