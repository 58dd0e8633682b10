import { EyeIcon } from '../components/icons';
import { formatLargeCount } from '../components/texts';
import classes from './shadow-banner.module.css';
import { countDifferences, useShadowReport } from '../features/shadow/shadow';

/** Says on every screen of a shadow that nothing is sent, and links to the report. */
export function ShadowBanner() {
  const { data: report } = useShadowReport();
  const count = report && countDifferences(report);
  return (
    <div className={classes.banner} role="status">
      <EyeIcon />
      <span>
        <strong>Shadow mode: nothing is sent.</strong>{' '}
        {report?.isReachable === false ? (
          'Alertmanager is unreachable, so alerts may be out of date.'
        ) : (
          <span className={classes.advice}>Tocsin is following your Alertmanager. Create silences there.</span>
        )}
      </span>
      <a href="#/comparison">{count === undefined ? 'Comparison' : formatLargeCount(count, 'difference')}</a>
    </div>
  );
}
