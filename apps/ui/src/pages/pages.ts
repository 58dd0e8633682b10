import type { ComponentType } from 'react';
import { BellIcon, ClockIcon, PhoneIcon, SuppressedIcon } from '../components/icons';
import * as alertsPage from './alerts/alerts-page';

/** A screen of the web UI. To add one, create a directory beside this file and add an entry below. */
export interface PageEntry {
  /** The first segment of the URL hash, such as `alerts` in `#/alerts`. */
  readonly path: string;
  readonly title: string;
  /** The shortcut key. Pressing `g` and then this key opens the screen. */
  readonly key: string;
  /** Screens with an icon appear in the menu bar. `PageMenu` has the list of those under **More**. */
  readonly Icon?: ComponentType;
  /** Loads the screen's code when it is first opened. */
  readonly load: () => Promise<{ readonly default: ComponentType }>;
}

export const pages: readonly PageEntry[] = [
  // Most visits start here, so this screen is part of the main bundle.
  { path: 'alerts', title: 'Alerts', key: 'a', Icon: BellIcon, load: async () => alertsPage },
  {
    path: 'silences',
    title: 'Silences',
    key: 's',
    Icon: SuppressedIcon,
    load: () => import('./silences/silences-page'),
  },
  { path: 'on-call', title: 'On call', key: 'o', Icon: PhoneIcon, load: () => import('./on-call/on-call-page') },
  { path: 'history', title: 'History', key: 'h', Icon: ClockIcon, load: () => import('./history/history-page') },
  { path: 'explain', title: 'Explain', key: 'x', load: () => import('./explain/explain-page') },
  { path: 'routing', title: 'Routing', key: 'r', load: () => import('./routing/routing-page') },
  { path: 'receivers', title: 'Receivers', key: 'e', load: () => import('./receivers/receivers-page') },
  { path: 'rules', title: 'Rules', key: 'u', load: () => import('./rules/rules-page') },
  { path: 'targets', title: 'Targets', key: 'm', load: () => import('./targets/targets-page') },
  { path: 'query', title: 'Query', key: 'q', load: () => import('./query/query-page') },
  { path: 'status', title: 'Status', key: 't', load: () => import('./status/status-page') },
];
