import { Button, Kbd } from '@mantine/core';
import { Dialog } from '../components/dialog';
import { setPaused, useIsPaused, useLive } from '../live/use-live';
import { pages } from '../pages/pages';
import classes from './shell.module.css';

/** Shows the state of the connection. Selecting the button pauses or resumes live updates. */
export function LiveButton() {
  const isPaused = useIsPaused();
  const { phase } = useLive().connection;
  const texts = { live: 'Live', loading: 'Loading', updating: 'Updating', disconnected: 'Offline' };
  const healths = { live: 'good', loading: 'idle', updating: 'idle', disconnected: 'failing' };
  return (
    <Button
      fw={400}
      variant="subtle"
      color="gray"
      size="compact-sm"
      aria-pressed={isPaused}
      title={isPaused ? 'Resume (p)' : 'Pause live updates (p)'}
      onClick={() => setPaused(!isPaused)}
      leftSection={<span className="dot" data-health={isPaused ? 'paused' : healths[phase]} aria-hidden />}
    >
      {isPaused ? 'Paused' : texts[phase]}
    </Button>
  );
}

const alertShortcuts = [
  ['/', 'filter alerts'],
  ['j  k', 'next, previous alert or group'],
  ['Enter', 'open alert; expand or collapse group'],
  ['w', 'why was I (not) notified?'],
  ['a', 'acknowledge alert or group'],
  ['s', 'silence alert or group'],
  ['p', 'pause or resume live updates'],
  ['Esc', 'close alert, back to the list'],
] as const;

/** Lists the keyboard shortcuts. In the tables above, two spaces separate keys that are rendered individually. */
export function KeyboardHelp({ close }: { close: () => void }) {
  const pageShortcuts = pages.map(({ key, title }) => [`g  ${key}`, `go to ${title}`] as const);
  return (
    <Dialog title="Keyboard shortcuts" onClose={close}>
      {[...alertShortcuts, ...pageShortcuts, ['?', 'this help']].map(([keys, action]) => (
        <div key={keys} className={classes.shortcut}>
          <span>
            {keys.split('  ').map((key) => (
              <Kbd key={key} mr={4}>
                {key}
              </Kbd>
            ))}
          </span>
          {action}
        </div>
      ))}
    </Dialog>
  );
}
