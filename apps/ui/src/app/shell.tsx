import { joinNonEmpty } from '@tocsin/common/text';
import { type ComponentType, lazy, type MouseEvent, type ReactNode, Suspense, useEffect, useState } from 'react';
import { AcknowledgeDialogHost } from '../features/acknowledgements/acknowledging';
import { useSettings } from '../browser/local-storage';
import { navigate, useAddress } from '../browser/use-address';
import { useKeys } from '../browser/use-keys';
import { ErrorBoundary } from '../components/error-boundary';
import { Toasts } from '../components/toast';
import { useNamedTitle } from '../components/page-layout';
import { EmptyState, Loading, useIsAfter } from '../components/states';
import { useOwnAlerts, useOwnFilter } from '../features/filter/own-filter';
import { formatTerms } from '../features/filter/term';
import { useLive } from '../live/use-live';
import AlertsPage from '../pages/alerts/alerts-page';
import { type PageEntry, pages } from '../pages/pages';
import { ShadowBanner } from './shadow-banner';
import { IS_SHADOW } from '../features/shadow/shadow';
import { Banners, ConnectionBanner, UndeliveredBanner } from './banners';
import { FilterBanner } from './filter-banner';
import logo from './logo.svg';
import { KeyboardHelp, LiveButton } from './menus';
import { Navigation } from './navigation';
import classes from './shell.module.css';
import { UserMenu } from './user-menu';

const MAX_BANNER_WAIT_MS = 1_000;

/** The alert list is in the main bundle. With `lazy`, React would show a spinner after the count has appeared. */
const componentsByPage = new Map<PageEntry, ComponentType>(
  pages.map((page) => [page, page.path === 'alerts' ? AlertsPage : lazy(page.load)]),
);

/** Renders the frame around every screen: the menu, banners, settings, and help. */
export function Shell() {
  const { path } = useAddress();
  const [name = 'alerts'] = path;
  const page = pages.find(({ path: target }) => target === name);
  const Page = page && componentsByPage.get(page);
  const { zone } = useSettings();
  const [isHelpOpen, setHelpOpen] = useState(false);
  const showHelp = () => setHelpOpen(true);

  const title = useNamedTitle() || (page?.title ?? 'Page not found');
  const filter = formatTerms(useOwnFilter().terms);
  useEffect(() => {
    document.title = joinNonEmpty([title, filter, 'Tocsin'], ' · ');
  }, [title, filter]);
  useKeys({
    '?': showHelp,
    ...Object.fromEntries(pages.map(({ key, path: target }) => [`g ${key}`, () => navigate([target])])),
  });

  return (
    <div className={classes.shell}>
      <a className={classes.skip} href="#content" onClick={skipToContent}>
        Skip to content
      </a>
      <header className={classes.bar}>
        <a className={classes.brand} href="#/alerts" aria-label="Tocsin: alerts">
          <img src={logo} alt="" width={26} height={26} />
          <span>Tocsin</span>
        </a>
        <Navigation current={name} onHelp={showHelp} />
        <div className={classes.tools}>
          {zone === 'utc' && <span title="All times are in UTC">UTC</span>}
          <LiveButton />
          <UserMenu onHelp={showHelp} />
        </div>
      </header>
      {IS_SHADOW && <ShadowBanner />}
      <ConnectionBanner />
      <Banners />
      <UndeliveredBanner />
      <FilterBanner />
      <FaviconBadge />
      <Content>
        <ErrorBoundary key={name} what="this screen">
          <Suspense fallback={<Loading />}>{Page ? <Page /> : <PageNotFound />}</Suspense>
        </ErrorBoundary>
      </Content>
      <AcknowledgeDialogHost />
      <Toasts />
      {isHelpOpen && <KeyboardHelp close={() => setHelpOpen(false)} />}
    </div>
  );
}

/** Renders the main area. It stays transparent until the banners are known, which would otherwise push it down. */
function Content({ children }: { children: ReactNode }) {
  const { isLoaded, connection } = useLive();
  const hasWaited = useIsAfter(MAX_BANNER_WAIT_MS);
  const isWaiting = !isLoaded && connection.phase !== 'disconnected' && !hasWaited;
  return (
    <main className={classes.content} style={{ opacity: isWaiting ? 0 : undefined }} id="content" tabIndex={-1}>
      {children}
    </main>
  );
}

function PageNotFound() {
  return (
    <EmptyState title="Page not found">
      <a href="#/alerts">Go to Alerts</a>
    </EmptyState>
  );
}

/** Moves the focus by hand, because following the link to `#content` would change the hash route. */
function skipToContent(event: MouseEvent): void {
  event.preventDefault();
  document.getElementById('content')?.focus();
}

/** Shows the number of active alerts that match the user's filter on the browser tab's icon. */
function FaviconBadge() {
  const state = useLive();
  const count = useOwnAlerts(state).active.length;
  const text = state.connection.phase === 'disconnected' ? '!' : formatBadgeCount(count);
  useEffect(() => {
    const link = document.querySelector<HTMLLinkElement>('link[rel="icon"]');
    if (link === null) return;
    link.dataset['plain'] ??= link.href;
    link.href = text === '' ? link.dataset['plain'] : `data:image/svg+xml,${encodeURIComponent(drawBadgeIcon(text))}`;
  }, [text]);
  return null;
}

function formatBadgeCount(count: number): string {
  if (count === 0) return '';
  return count > 99 ? '99+' : String(count);
}

function drawBadgeIcon(text: string): string {
  const size = text.length > 2 ? 15 : 20;
  return (
    '<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 32 32"><rect width="32" height="32" rx="7" fill="#c5221f"/>' +
    `<text x="16" y="${16 + size * 0.36}" text-anchor="middle" font-family="sans-serif" font-weight="700" ` +
    `font-size="${size}" fill="#fff">${text}</text></svg>`
  );
}
