import { Button } from '@mantine/core';
import { useIsAfter } from '../components/states';
import { plural } from '../components/wording';
import { newActiveCount } from '../live/alert-properties';
import { setPaused, useIsPaused, useShown, useLive } from '../live/use-live';
import { ClockTime } from '../time/times';
import classes from './connection.module.css';

/** Shows the connection's state; pressing it pauses or resumes live updates. */
export function LiveButton() {
  const isPaused = useIsPaused();
  const { phase } = useLive().connection;
  const texts = { live: 'Live', loading: 'Loading', updating: 'Updating', disconnected: 'Offline' };
  const text = isPaused ? 'Paused' : texts[phase];
  return (
    <Button
      className={classes.live ?? ''}
      variant="subtle"
      color="gray"
      size="compact-sm"
      aria-pressed={isPaused}
      title={isPaused ? 'Resume (p)' : 'Pause live updates (p)'}
      onClick={() => setPaused(!isPaused)}
      leftSection={<span className={classes.dot} data-state={isPaused ? 'paused' : phase} aria-hidden />}
    >
      {text}
    </Button>
  );
}

/** Warns while the data is stale: the connection is lost, or updates are paused. */
export function ConnectionBanner() {
  const isPaused = useIsPaused();
  const shown = useShown();
  const current = useLive();
  if (current.connection.phase === 'disconnected') {
    return (
      <div className={classes.banner} data-state="disconnected" role="alert">
        <span>
          <strong>Disconnected</strong> since <ClockTime ms={current.connection.sinceMs} />. Data may be stale.
          Reconnecting …
        </span>
        <span className={classes.reason}>{current.connection.reason}</span>
      </div>
    );
  }
  if (!isPaused) {
    return current.connection.phase === 'updating' && <UpdatingBanner sinceMs={current.connection.sinceMs} />;
  }
  const count = newActiveCount(shown, current);
  return (
    <div className={classes.banner} role="status">
      Paused.{count > 0 && ` ${count} new ${plural(count, 'alert')} since.`}
      <Button variant="subtle" size="compact-xs" onClick={() => setPaused(false)}>
        Resume
      </Button>
    </div>
  );
}

/** Appears after a moment: usually the changes arrive at once. */
function UpdatingBanner({ sinceMs }: { sinceMs: number }) {
  const isShown = useIsAfter(1_000);
  if (!isShown) return null;
  return (
    <div className={classes.banner} role="status">
      <span>
        Alerts as of <ClockTime ms={sinceMs} />. Updating …
      </span>
    </div>
  );
}
