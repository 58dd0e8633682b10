import type { Labels } from '@tocsin/labels/label-set';
import { RowTexts, withName } from '../../components/row-text';
import classes from './history-list.module.css';

interface Props<Alert> {
  readonly alerts: readonly Alert[];
  /** The total number of alerts, including those that are not listed. */
  readonly total: number;
  readonly getAddress: (alert: Alert) => string;
}

/** Renders a link for each alert, showing only the labels that differ between them. */
export function AlertChoices<Alert extends { labels: Labels; hasEnded?: boolean; state?: string }>(
  props: Props<Alert>,
) {
  const { alerts, total, getAddress } = props;
  const texts = new RowTexts(alerts);
  return (
    <div className={classes.choices}>
      {alerts.map((alert) => {
        const { name, places, affected } = withName(texts.describeAlert(alert));
        return (
          <a key={getAddress(alert)} href={getAddress(alert)}>
            <strong>{name}</strong> {[...places, ...affected].map((text) => `· ${text} `)}
            <span className="small-print">{alert.hasEnded ? 'ended' : alert.state}</span>
          </a>
        );
      })}
      {total > alerts.length && <p>and {total - alerts.length} more. Add labels to see them.</p>}
    </div>
  );
}
