import type { ComponentType } from 'react';
import { BellIcon, ClockIcon, PhoneIcon, SuppressedIcon } from '../components/icons';
import * as alertsPage from './alerts/alerts-page';

/** To add a page: a folder beside this file, and an entry below. */
export interface PageEntry {
  /** `alerts` in `#/alerts`. */
  readonly path: string;
  readonly title: string;
  /** `g` and this key open the page. */
  readonly key: string;
  /** Pages with an icon are in the menu bar. `MoreMenu` lists those that are below *More*. */
  readonly Icon?: ComponentType;
  /** Called when the page is first opened. */
  readonly load: () => Promise<{ readonly default: ComponentType }>;
}

export const pages: readonly PageEntry[] = [
  // Most visits start here, so this page is part of the main bundle.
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
