import { countIf } from '@tocsin/common/collections';
import { type ReactNode, useMemo } from 'react';
import { MODE } from '../browser/mode';
import { DotsIcon } from '../components/icons';
import { plural } from '../components/texts';
import { useOwnAlerts } from '../features/filter/own-filter';
import { countFailuresOutside, isUrgent } from '../live/alert-properties';
import { useLive } from '../live/use-live';
import { type PageEntry, pages } from '../pages/pages';
import { countFailingRules } from '../pages/rules/rules';
import { countDifferences, useShadowReport } from '../features/shadow/shadow';
import classes from './shell.module.css';
import { MenuSheet } from './user-menu';

/** Without an evaluator, these screens could only say which flag to set. Links to them keep working. */
const HIDDEN_PATHS = MODE === 'no-evaluator' ? ['rules', 'targets', 'query'] : [];

/** Renders the main navigation. `current` is the path of the open screen, such as `alerts`. */
export function Navigation({ current, onHelp }: { current: string; onHelp: () => void }) {
  const live = useLive();
  const { alerts, evaluator, problems: failedChecks } = live;
  const { terms, alerts: ownAlerts, active } = useOwnAlerts(live);
  const failedNotifications = useMemo(() => {
    if (terms.length === 0 || live.failedNotifications === 0) return live.failedNotifications;
    // In a flood, not every failure is marked on its group. Subtract the others', so that unmarked ones still count.
    return Math.max(0, live.failedNotifications - countFailuresOutside(ownAlerts, live));
  }, [terms, ownAlerts, live]);
  const critical = useMemo(() => countIf(active, ({ labels }) => isUrgent(labels)), [active]);
  const { targetsDown = 0, rulesFailing = 0, hasMetrics = true } = evaluator;
  const failingRules = useMemo(() => countFailingRules(alerts), [alerts]) + rulesFailing;
  const statusProblems = countIf(
    failedChecks,
    ({ check, setup }) => setup !== undefined || ['configuration', 'senders', 'cluster', 'processes'].includes(check),
  );
  const problems = failedNotifications + failingRules + targetsDown + statusProblems;
  const { data: report } = useShadowReport();
  const differences = report === undefined ? 0 : countDifferences(report);
  // Rules and targets may be any team's, so a user with a filter doesn't see them in red.
  const isUnfiltered = terms.length === 0;
  const countsByPath: Record<string, ReactNode> = {
    comparison: <Count count={differences} word={plural(differences, 'difference')} />,
    alerts: <Count count={critical} word="critical" isRed />,
    rules: <Count count={failingRules} word="failing" isRed={isUnfiltered} />,
    targets: <Count count={targetsDown} word="down" isRed={isUnfiltered} />,
    receivers: <Count count={failedNotifications} word="failed" isRed />,
    status: <Count count={statusProblems} word={plural(statusProblems, 'problem')} />,
  };
  // The Explain screen has no menu entry. Users reach it from the History screen, so highlight History instead.
  const highlighted = current === 'explain' ? 'history' : current;
  // A failing rule is reported by an alert, so it can be counted even without an evaluator's URL.
  const hiddenPaths = HIDDEN_PATHS.filter((path) => path !== 'rules' || failingRules === 0);
  if (!hasMetrics) hiddenPaths.push('targets', 'query');
  const renderLink = ({ path, title, menu }: PageEntry) =>
    menu &&
    !hiddenPaths.includes(path) && (
      <a key={path} href={`#/${path}`} aria-current={path === highlighted && 'page'} data-place={menu.place}>
        <menu.Icon />
        {title} {countsByPath[path]}
      </a>
    );
  const more = pages.filter(({ menu }) => menu !== undefined && menu.place !== 'always');
  return (
    <nav className={classes.menu} aria-label="Pages">
      {pages.filter(({ menu }) => menu?.place !== 'setup').map(renderLink)}
      <hr />
      {pages.filter(({ menu }) => menu?.place === 'setup').map(renderLink)}
      <MenuSheet position="bottom-start" links={more.map(renderLink)} onHelp={onHelp}>
        <button type="button" aria-current={more.some(({ path }) => path === current)}>
          <DotsIcon />
          More <Count count={problems} word={plural(problems, 'problem')} />
        </button>
      </MenuSheet>
    </nav>
  );
}

/** Renders a badge such as "3 failed". In the menu bar, CSS hides the word from everyone but screen readers. */
function Count({ count, word, isRed }: { count: number; word: string; isRed?: boolean }) {
  if (count === 0) return null;
  const number = count === Infinity ? '10+' : String(count);
  return (
    <span className={classes.count} data-severity={isRed ? 'critical' : 'warning'} title={`${number} ${word}`}>
      {number} <span>{word}</span>
    </span>
  );
}
