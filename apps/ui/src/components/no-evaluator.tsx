import { Card } from './card';
import { Screen } from './screen';
import { EmptyState } from './states';

/**
 * Tells the user to set `--evaluator.url`. `purpose` completes the sentence, as in `show rules`. Pass the screen's
 * `title` if this message is all that the screen shows.
 */
export function NoEvaluator({ title, purpose }: { title?: string; purpose: string }) {
  const message = (
    <EmptyState title="Not connected to Prometheus or a Tocsin evaluator">
      To {purpose}, set the notifier’s <code>--evaluator.url</code> to the URL of either one.
    </EmptyState>
  );
  if (title === undefined) return message;
  return (
    <Screen title={title}>
      <Card>{message}</Card>
    </Screen>
  );
}
