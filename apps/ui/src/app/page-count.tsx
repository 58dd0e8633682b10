import { plural } from '../components/wording';
import { useLive } from '../live/use-live';
import { failingRuleCount } from '../pages/rules/rules';
import classes from './shell.module.css';
import { VisuallyHidden } from '@mantine/core';

/** What has failed, beside the name of the page in the menu. */
export function PageCount({ path }: { path: string }) {
  const { alerts, failedNotifications } = useLive();
  if (path === 'rules') return <Count count={failingRuleCount(alerts)} word="failing rule" />;
  if (path === 'receivers') return <Count count={failedNotifications} word="failed notification" />;
  return null;
}

function Count({ count, word }: { count: number; word: string }) {
  if (count === 0) return null;
  const number = count === Infinity ? '10+' : String(count);
  return (
    <span className={classes.count} title={`${number} ${plural(count, word)}`}>
      {number}
      <VisuallyHidden> {plural(count, word)}</VisuallyHidden>
    </span>
  );
}
