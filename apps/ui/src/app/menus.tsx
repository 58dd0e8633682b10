import { ActionIcon, Button, Input, Kbd, Menu, SegmentedControl, useMantineColorScheme } from '@mantine/core';
import { useMemo, useState } from 'react';
import { changeSettings, rememberUserName, getUserName, useSettings } from '../browser/local-storage.client';
import { Dialog, UserNameField } from '../components/dialog';
import { DotsIcon, ThemeIcon } from '../components/icons';
import { plural } from '../components/texts';
import { listActiveAlerts, getSeverity } from '../live/alert-properties';
import { setPaused, useIsPaused, useLive } from '../live/use-live';
import { pages } from '../pages/pages';
import { countFailingRules } from '../pages/rules/rules';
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

export function ThemeButton() {
  const { toggleColorScheme } = useMantineColorScheme();
  return (
    <ActionIcon aria-label="Switch between light and dark" size="lg" onClick={toggleColorScheme}>
      <ThemeIcon />
    </ActionIcon>
  );
}

/** Renders the main navigation. `current` is the path of the open screen, such as `alerts`. */
export function PageMenu({ current, onSettings }: { current: string; onSettings: () => void }) {
  const { alerts, groups, failedNotifications, evaluator } = useLive();
  const active = listActiveAlerts({ alerts, groups });
  const critical = useMemo(() => active.filter(({ labels }) => getSeverity(labels) === 'critical').length, [active]);
  const failingRules = useMemo(() => countFailingRules(alerts), [alerts]);
  const { targetsDown = 0 } = evaluator;
  const problems = failedNotifications + failingRules + targetsDown;
  const more = [
    ['routing', 'who gets which alert'],
    ['receivers', 'Slack, email, webhooks', <Count count={failedNotifications} word="failed" isRed />],
    ['rules', 'state and errors', <Count count={failingRules} word="failing" isRed />],
    ['targets', 'what is scraped', <Count count={targetsDown} word="down" />],
    ['query', 'metrics as a graph'],
    ['status', 'version, configuration'],
  ] as const;
  // The Explain screen has no menu entry. Users reach it from the History screen, so highlight History instead.
  const link = (path: string) =>
    ({ href: `#/${path}`, 'aria-current': path === current.replace(/^explain$/, 'history') && 'page' }) as const;
  return (
    <nav className={classes.menu} aria-label="Pages">
      {pages.map(
        ({ path, title, Icon }) =>
          Icon && (
            <a key={path} {...link(path)}>
              <Icon />
              {title}
              {path === 'alerts' && <Count count={critical} word="critical" isRed />}
            </a>
          ),
      )}
      <Menu position="bottom-start" offset={3} withOverlay overlayProps={{ className: classes.overlay ?? '' }}>
        <Menu.Target>
          <button type="button" aria-current={more.some(([path]) => path === current)}>
            <DotsIcon />
            More
            <Count count={problems} word={plural(problems, 'problem')} />
          </button>
        </Menu.Target>
        <Menu.Dropdown className={classes.more ?? ''}>
          {more.map(([path, hint, count]) => (
            <Menu.Item key={path} component="a" {...link(path)} rightSection={count}>
              <b>{pages.find((page) => page.path === path)?.title}</b> <span className="small-print">{hint}</span>
            </Menu.Item>
          ))}
          <Menu.Divider />
          <Menu.Item onClick={onSettings}>
            <b>Settings</b> <span className="small-print">your name, UTC, light or dark</span>
          </Menu.Item>
        </Menu.Dropdown>
      </Menu>
    </nav>
  );
}

/** Renders a badge such as "3 failed". In the menu bar, CSS hides the word from everyone but screen readers. */
function Count({ count, word, isRed }: { count: number; word: string; isRed?: true }) {
  if (count === 0) return null;
  const number = count === Infinity ? '10+' : String(count);
  return (
    <span className={classes.count} data-severity={isRed ? 'critical' : 'warning'} title={`${number} ${word}`}>
      {number} <span>{word}</span>
    </span>
  );
}

export function SettingsDialog({ close, onHelp }: { close: () => void; onHelp: () => void }) {
  const { colorScheme, setColorScheme } = useMantineColorScheme();
  const { zone, density } = useSettings();
  const [name, setName] = useState(getUserName);
  const rename = (typed: string): void => {
    setName(typed);
    rememberUserName(typed.trim());
  };
  return (
    <Dialog title="Settings" isSending={false} onClose={close}>
      <div className={classes.settings}>
        <UserNameField value={name} onChange={rename} />
        <Options title="Theme" options={schemes} value={colorScheme} select={setColorScheme} />
        <Options title="Time zone" options={zones} value={zone} select={(zone) => changeSettings({ zone })} />
        <Options
          title="Density"
          options={densities}
          value={density}
          select={(density) => changeSettings({ density })}
        />
        <Button variant="subtle" onClick={onHelp}>
          Keyboard shortcuts
        </Button>
      </div>
    </Dialog>
  );
}

const schemes = { auto: 'System', light: 'Light', dark: 'Dark' };
const zones = { browser: 'Browser', utc: 'UTC' };
const densities = { normal: 'Normal', dense: 'Compact' };

interface OptionsProps<Name extends string> {
  readonly title: string;
  readonly options: Readonly<Record<Name, string>>;
  readonly value: Name;
  readonly select: (name: Name) => void;
}

function Options<Name extends string>({ title, options, value, select }: OptionsProps<Name>) {
  const data = (Object.keys(options) as Name[]).map((name) => ({ value: name, label: options[name] }));
  return (
    <Input.Wrapper label={title} labelElement="div">
      <SegmentedControl fullWidth size="lg" aria-label={title} data={data} value={value} onChange={select} />
    </Input.Wrapper>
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
    <Dialog title="Keyboard shortcuts" isSending={false} onClose={close}>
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
