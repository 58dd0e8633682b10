import { formatAlertingSection } from '@tocsin/api/prometheus-setup';
import { MODE } from '../../browser/mode';
import { Card } from '../../components/card';
import { CopyTextButton } from '../../components/copy-text-button';
import classes from './quiet-screen.module.css';

/** Renders the lines for `prometheus.yml`, with the address at which the browser has reached this notifier. */
export function ConnectPrometheus() {
  const lines = formatAlertingSection(new URL('.', location.href));
  return (
    <Card title="Connect Prometheus" action={<CopyTextButton text={lines}>Copy</CopyTextButton>} isPadded>
      <div className={classes.connect}>
        <p>
          No alert has arrived yet. Add these lines to <code>prometheus.yml</code>, and reload Prometheus.
        </p>
        <pre className="code-block">{lines}</pre>
        <p className="dimmed">
          Change the address if Prometheus reaches Tocsin at another one.
          {MODE === 'no-evaluator' && (
            <>
              {' '}
              To see graphs, rules, and targets here, set <code>--evaluator.url</code> to the URL of Prometheus.
            </>
          )}
        </p>
      </div>
    </Card>
  );
}
