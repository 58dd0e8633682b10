import {
  ActionIcon,
  Button,
  Kbd,
  type MantineColorScheme,
  Menu,
  Modal,
  useMantineColorScheme,
  VisuallyHidden,
} from '@mantine/core';
import { changeSettings, type Settings, useSettings } from '../browser/local-storage.client';
import { GearIcon, MenuIcon } from '../components/icons';
import { plural } from '../components/texts';
import { setPaused, useIsPaused, useLive } from '../live/use-live';
import { type PageEntry, pages } from '../pages/pages';
import { failingRuleCount } from '../pages/rules/rules';
import classes from './shell.module.css';

/** Shows the connection's state; pressing it pauses or resumes live updates. */
export function LiveButton() {
  const isPaused = useIsPaused();
  const { phase } = useLive().connection;
  const texts = { live: 'Live', loading: 'Loading', updating: 'Updating', disconnected: 'Offline' };
  const healths = { live: 'good', loading: 'idle', updating: 'idle', disconnected: 'failing' };
  return (
    <Button
      className={classes.live ?? ''}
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

/** All pages in a menu, for phones. */
export function PageMenu({ current }: { current: PageEntry | undefined }) {
  return (
    <Menu position="bottom-start" width={220}>
      <Menu.Target>
        <Button className={classes.pageMenu ?? ''} variant="subtle" color="gray" leftSection={<MenuIcon />}>
          {current?.title ?? 'Menu'}
        </Button>
      </Menu.Target>
      <Menu.Dropdown>
        {pages.map((page) => (
          <Menu.Item
            key={page.path}
            component="a"
            href={`#/${page.path}`}
            aria-current={page === current ? 'page' : undefined}
            rightSection={<PageCount path={page.path} />}
          >
            {page.title}
          </Menu.Item>
        ))}
      </Menu.Dropdown>
    </Menu>
  );
}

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

const schemes = { auto: 'System', light: 'Light', dark: 'Dark' } satisfies Record<MantineColorScheme, string>;
const zones = { browser: 'Browser', utc: 'UTC' } satisfies Record<Settings['zone'], string>;
const densities = { normal: 'Normal', dense: 'Compact' } satisfies Record<Settings['density'], string>;

export function SettingsMenu({ onHelp }: { onHelp: () => void }) {
  const { colorScheme, setColorScheme } = useMantineColorScheme();
  const { zone, density } = useSettings();
  return (
    <Menu position="bottom-end" withinPortal width={200} closeOnItemClick={false}>
      <Menu.Target>
        <ActionIcon aria-label="Settings" size="lg">
          <GearIcon />
        </ActionIcon>
      </Menu.Target>
      <Menu.Dropdown>
        <Options title="Theme" options={schemes} selected={colorScheme} select={setColorScheme} />
        <Options
          title="Time zone"
          options={zones}
          selected={zone}
          select={(value) => changeSettings({ zone: value })}
        />
        <Options
          title="Density"
          options={densities}
          selected={density}
          select={(value) => changeSettings({ density: value })}
        />
        <Menu.Divider />
        <Menu.Item onClick={onHelp} closeMenuOnClick>
          Keyboard shortcuts
        </Menu.Item>
      </Menu.Dropdown>
    </Menu>
  );
}

interface OptionsProps<Name extends string> {
  readonly title: string;
  readonly options: Readonly<Record<Name, string>>;
  readonly selected: Name;
  readonly select: (name: Name) => void;
}

function Options<Name extends string>({ title, options, selected, select }: OptionsProps<Name>) {
  return (
    <>
      <Menu.Label>{title}</Menu.Label>
      {(Object.keys(options) as Name[]).map((name) => (
        <Menu.Item
          key={name}
          role="menuitemradio"
          aria-checked={name === selected}
          onClick={() => select(name)}
          rightSection={name === selected ? '✓' : null}
        >
          {options[name]}
        </Menu.Item>
      ))}
    </>
  );
}

const alertShortcuts = [
  ['/', 'filter'],
  ['j  k', 'next, previous alert or group'],
  ['Enter', 'open alert; expand or collapse group'],
  ['w', 'why was I (not) notified?'],
  ['a', 'acknowledge alert or group'],
  ['s', 'silence alert or group'],
  ['p', 'pause or resume live updates'],
  ['Esc', 'close alert, back to the list'],
] as const;

export function KeyboardHelp({ isOpen, close }: { isOpen: boolean; close: () => void }) {
  const pageShortcuts = pages.map(({ key, title }) => [`g  ${key}`, title] as const);
  return (
    <Modal opened={isOpen} onClose={close} title="Keyboard shortcuts" size="lg">
      <div className={classes.shortcuts}>
        <Shortcuts title="Alerts" shortcuts={alertShortcuts} />
        <Shortcuts title="Global" shortcuts={[...pageShortcuts, ['?', 'this help']]} />
      </div>
    </Modal>
  );
}

/** Keys of a sequence are separated by two spaces. */
function Shortcuts({ title, shortcuts }: { title: string; shortcuts: readonly (readonly [string, string])[] }) {
  return (
    <section>
      <h3>{title}</h3>
      <dl>
        {shortcuts.map(([keys, action]) => (
          <div key={keys}>
            <dt>
              {keys.split('  ').map((key) => (
                <Kbd key={key}>{key}</Kbd>
              ))}
            </dt>
            <dd>{action}</dd>
          </div>
        ))}
      </dl>
    </section>
  );
}
