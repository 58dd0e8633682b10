import { Popover, SegmentedControl, TextInput, useMantineColorScheme } from '@mantine/core';
import type { Me } from '@tocsin/api/access';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import { cloneElement, type ReactElement, type ReactNode, useState } from 'react';
import { signIn } from '../access/session';
import { toOptions } from '../components/texts';
import { signOut } from './sign-out';
import { useAccess } from '../access/use-access';
import { changeSettings, rememberUserName, useSettings, useUserName } from '../browser/local-storage';
import {
  ChevronIcon,
  ClockIcon,
  DensityIcon,
  KeyboardIcon,
  LeaveIcon,
  PersonIcon,
  ThemeIcon,
} from '../components/icons';
import { Avatar } from '../components/person';
import { Mark } from '../components/tones';
import { LoginDetails } from './login-details';
import classes from './user-menu.module.css';

/** Renders the button with the user's name at the right end of the menu bar. On a phone, **More** takes its place. */
export function UserMenu({ onHelp }: { onHelp: () => void }) {
  const name = useUserName();
  return (
    <MenuSheet position="bottom-end" onHelp={onHelp}>
      <button type="button" className={classes.user} aria-label={`${name} settings`.trim()}>
        {name === '' ? <PersonIcon /> : <Avatar name={name} />}
        <span className="ellipsis">{name || 'Settings'}</span>
        <ChevronIcon />
      </button>
    </MenuSheet>
  );
}

interface MenuSheetProps {
  readonly position: 'bottom-start' | 'bottom-end';
  /** Links to the screens that don't fit into the menu bar. */
  readonly links?: ReactNode;
  readonly onHelp: () => void;
  /** The button that opens the sheet. */
  readonly children: ReactElement<{ onClick: () => void }>;
}

/** Renders a button and the sheet that it opens, with the user's name and this browser's settings. */
export function MenuSheet({ position, links, onHelp, children }: MenuSheetProps) {
  const [isOpen, setOpen] = useState(false);
  const { me } = useAccess();
  const showHelp = (): void => {
    setOpen(false);
    onHelp();
  };
  return (
    <Popover
      opened={isOpen}
      onChange={setOpen}
      position={position}
      offset={6}
      trapFocus
      returnFocus
      withOverlay
      overlayProps={{ className: classes.overlay ?? '' }}
    >
      <Popover.Target>{cloneElement(children, { onClick: () => setOpen(!isOpen) })}</Popover.Target>
      <Popover.Dropdown className={classes.sheet}>
        {/* Focusing the name field instead would open a phone's keyboard. */}
        <div className={classes.identity} tabIndex={-1} data-autofocus>
          {me?.person ? <SignedInPerson me={me} name={me.person} /> : <NameField />}
        </div>
        {me?.person && (
          <div className={classes.login}>
            <LoginDetails me={me} />
          </div>
        )}
        {links && (
          <div className={classes.entries} onClick={() => setOpen(false)}>
            {links}
          </div>
        )}
        <div className={classes.entries}>
          <Settings />
          <button type="button" className="for-desktop" onClick={showHelp}>
            <KeyboardIcon />
            Keyboard shortcuts <small>?</small>
          </button>
        </div>
        {me !== null && <SessionEntry me={me} />}
      </Popover.Dropdown>
    </Popover>
  );
}

/** Names the user's highest role, such as `Responder for {team="web"}`. */
function describeRole({ roles, only }: Me): string {
  if (roles.includes('admin')) return 'Admin';
  if (!roles.includes('responder')) return 'Viewer';
  return only === null ? 'Responder' : `Responder for ${only.map(formatMatchers).join(' or ')}`;
}

function SignedInPerson({ me, name }: { me: Me; name: string }) {
  const { login } = me;
  const role = describeRole(me);
  return (
    <>
      <Avatar name={name} isLarge />
      <div className={classes.person}>
        <b>{name}</b>
        <small>{login === name ? role : `${login} · ${role}`}</small>
      </div>
    </>
  );
}

/** Offers to sign in or out. Tocsin can do neither for the login of a proxy. */
function SessionEntry({ me: { via, provider } }: { me: Me }) {
  const canSignIn = via === 'anonymous' && provider !== null;
  if (via !== 'openid' && !canSignIn) return null;
  return (
    <div className={classes.entries}>
      <button type="button" onClick={canSignIn ? () => signIn(provider) : signOut}>
        {canSignIn ? <PersonIcon /> : <LeaveIcon />}
        {canSignIn ? 'Sign in' : 'Sign out'}
      </button>
    </div>
  );
}

/** Lets a user without a login enter the name that their silences and acknowledgements carry. */
function NameField() {
  const name = useUserName();
  const [typed, setTyped] = useState(name);
  const rename = (text: string): void => {
    setTyped(text);
    rememberUserName(text.trim());
  };
  return (
    <>
      {name === '' ? (
        <Mark tone="plain">
          <PersonIcon />
        </Mark>
      ) : (
        <Avatar name={name} isLarge />
      )}
      <TextInput
        flex={1}
        aria-label="Your name"
        placeholder="Your name"
        autoComplete="username"
        value={typed}
        onChange={(event) => rename(event.currentTarget.value)}
      />
    </>
  );
}

const schemes = { auto: 'System', light: 'Light', dark: 'Dark' };
const zones = { browser: 'Browser', utc: 'UTC' };
const densities = { normal: 'Normal', dense: 'Compact' };

function Settings() {
  const { colorScheme, setColorScheme } = useMantineColorScheme();
  const { zone, density } = useSettings();
  return (
    <>
      <Setting title="Theme" options={schemes} value={colorScheme} select={setColorScheme}>
        <ThemeIcon />
      </Setting>
      <Setting title="Time zone" options={zones} value={zone} select={(zone) => changeSettings({ zone })}>
        <ClockIcon />
      </Setting>
      <Setting title="Density" options={densities} value={density} select={(density) => changeSettings({ density })}>
        <DensityIcon />
      </Setting>
    </>
  );
}

interface SettingProps<Name extends string> {
  readonly title: string;
  readonly options: Readonly<Record<Name, string>>;
  readonly value: Name;
  readonly select: (name: Name) => void;
  /** The icon. */
  readonly children: ReactNode;
}

function Setting<Name extends string>({ title, options, value, select, children }: SettingProps<Name>) {
  return (
    <div>
      {children}
      {title}
      <SegmentedControl size="xs" aria-label={title} data={toOptions(options)} value={value} onChange={select} />
    </div>
  );
}
