import type { ComponentType } from 'react';
import {
  BellIcon,
  ClockIcon,
  GraphIcon,
  IdeaIcon,
  PhoneIcon,
  PulseIcon,
  RouteIcon,
  SendIcon,
  ServerIcon,
  SuppressedIcon,
  SwapIcon,
  TargetIcon,
} from '../components/icons';
import { IS_SHADOW } from '../features/shadow/shadow';
import * as alertsPage from './alerts/alerts-page';

/** A screen of the web UI. To add one, create a directory beside this file and add an entry below. */
export interface PageEntry {
  /** The first segment of the URL hash, such as `alerts` in `#/alerts`. */
  readonly path: string;
  readonly title: string;
  /** The shortcut key. Pressing `g` and then this key opens the screen. */
  readonly key: string;
  /**
   * The entry in the menu bar, if there is one. The places `daily` and `setup` are before and after its divider. In a
   * narrow window, only the screens of `always` stay in the bar, and the others move under **More**.
   */
  readonly menu?: { readonly place: 'always' | 'daily' | 'setup'; readonly Icon: ComponentType };
  /** Loads the screen's code when it is first opened. */
  readonly load: () => Promise<{ readonly default: ComponentType }>;
}

const ALL_PAGES: readonly PageEntry[] = [
  // Most visits start here, so this screen is part of the main bundle.
  {
    path: 'alerts',
    title: 'Alerts',
    key: 'a',
    menu: { place: 'always', Icon: BellIcon },
    load: async () => alertsPage,
  },
  {
    path: 'silences',
    title: 'Silences',
    key: 's',
    menu: { place: 'always', Icon: SuppressedIcon },
    load: () => import('./silences/silences-page'),
  },
  {
    path: 'on-call',
    title: 'On call',
    key: 'o',
    menu: { place: 'always', Icon: PhoneIcon },
    load: () => import('./on-call/on-call-page'),
  },
  {
    path: 'history',
    title: 'History',
    key: 'h',
    menu: { place: 'always', Icon: ClockIcon },
    load: () => import('./history/history-page'),
  },
  {
    path: 'insights',
    title: 'Insights',
    key: 'i',
    menu: { place: 'daily', Icon: IdeaIcon },
    load: () => import('./insights/insights-page'),
  },
  {
    path: 'comparison',
    title: 'Comparison',
    key: 'c',
    menu: { place: 'always', Icon: SwapIcon },
    load: () => import('./comparison/comparison-page'),
  },
  { path: 'explain', title: 'Explain', key: 'x', load: () => import('./explain/explain-page') },
  {
    path: 'rules',
    title: 'Rules',
    key: 'u',
    menu: { place: 'setup', Icon: PulseIcon },
    load: () => import('./rules/rules-page'),
  },
  {
    path: 'targets',
    title: 'Targets',
    key: 'm',
    menu: { place: 'setup', Icon: TargetIcon },
    load: () => import('./targets/targets-page'),
  },
  {
    path: 'routing',
    title: 'Routing',
    key: 'r',
    menu: { place: 'setup', Icon: RouteIcon },
    load: () => import('./routing/routing-page'),
  },
  {
    path: 'receivers',
    title: 'Receivers',
    key: 'e',
    menu: { place: 'setup', Icon: SendIcon },
    load: () => import('./receivers/receivers-page'),
  },
  {
    path: 'query',
    title: 'Query',
    key: 'q',
    menu: { place: 'setup', Icon: GraphIcon },
    load: () => import('./query/query-page'),
  },
  {
    path: 'status',
    title: 'Status',
    key: 't',
    menu: { place: 'setup', Icon: ServerIcon },
    load: () => import('./status/status-page'),
  },
];

/** The screens of a shadow, which has no on-call file and no evaluator. */
const SHADOW_PATHS = ['alerts', 'silences', 'history', 'comparison', 'explain', 'routing', 'receivers', 'status'];

/** The screens that this notifier has. */
export const pages = ALL_PAGES.filter(({ path }) => (IS_SHADOW ? SHADOW_PATHS.includes(path) : path !== 'comparison'));
