import { type Labels, pickLabels } from '@tocsin/labels/label-set';
import { LabelList } from '../components/label-list';
import { tellingLabels } from '../components/row-text';
import { labelOf } from '../live/alert-properties';
import classes from './history-list.module.css';

interface Props<Alert> {
  readonly alerts: readonly Alert[];
  /** With those that are not listed. */
  readonly total: number;
  readonly addressOf: (alert: Alert) => string;
}

/** Links to alerts, with only the labels that differ. */
export function AlertChoices<Alert extends { labels: Labels; state?: string }>(props: Props<Alert>) {
  const { alerts, total, addressOf } = props;
  const names = tellingLabels(alerts.map(({ labels }) => labels)).filter((name) => name !== 'alertname');
  return (
    <div className={classes.choices}>
      {alerts.map((alert) => (
        <a key={addressOf(alert)} href={addressOf(alert)}>
          <strong>{labelOf(alert.labels, 'alertname')}</strong> <LabelList labels={pickLabels(alert.labels, names)} />{' '}
          <span className="small-print">{alert.state}</span>
        </a>
      ))}
      {total > alerts.length && <p>and {total - alerts.length} more. Add labels to see them.</p>}
    </div>
  );
}
