import { type ComponentType, lazy, type LazyExoticComponent, Suspense, useEffect, useState } from 'react';
import { Acknowledging } from '../acknowledging/acknowledging';
import { useNamedTitle } from '../browser/page-title';
import { useSettings } from '../browser/settings.client';
import { navigate, useAddress } from '../browser/use-address';
import { useKeys } from '../browser/use-keys';
import { Notes } from '../components/note';
import { EmptyState, LoadError, Loading } from '../components/states';
import { type PageEntry, pages } from '../pages/pages';
import { Banners, ConnectionBanner, UndeliveredBanner } from './banners';
import { ErrorBoundary } from './error-boundary';
import { FaviconBadge } from './favicon-badge';
import { KeyboardHelp } from './keyboard-help';
import { PageCount } from './page-count';
import { LiveButton, PageMenu } from './page-menu';
import { SettingsMenu } from './settings-menu';
import classes from './shell.module.css';

const lazyPages = new Map<PageEntry, LazyExoticComponent<ComponentType>>(pages.map((page) => [page, lazy(page.load)]));

/** The frame around every page: menu, connection state, settings, help. */
export function Shell() {
  const { path } = useAddress();
  const [name = 'alerts'] = path;
  const page = pages.find(({ path: target }) => target === name);
  const Page = page && lazyPages.get(page);
  const { zone } = useSettings();
  const [isHelpOpen, setHelpOpen] = useState(false);

  const title = useNamedTitle() || (page?.title ?? 'Page not found');
  useEffect(() => {
    document.title = `${title} · Tocsin`;
  }, [title]);
  useKeys({
    '?': () => setHelpOpen(true),
    ...Object.fromEntries(pages.map(({ key, path: target }) => [`g ${key}`, () => navigate([target])])),
  });

  return (
    <div className={classes.shell}>
      <a className={classes.skip} href="#content" onClick={skipToContent}>
        Skip to content
      </a>
      <header className={classes.bar}>
        <a className={classes.brand} href="#/alerts" aria-label="Tocsin: alerts">
          Tocsin
        </a>
        <PageMenu current={page} />
        <nav className={classes.menu} aria-label="Pages">
          {pages.map(({ path: target, title }) => (
            <a key={target} href={`#/${target}`} aria-current={target === name ? 'page' : undefined}>
              {title}
              <PageCount path={target} />
            </a>
          ))}
        </nav>
        <div className={classes.tools}>
          {zone === 'utc' && <span title="All times are in UTC">UTC</span>}
          <LiveButton />
          <SettingsMenu onHelp={() => setHelpOpen(true)} />
        </div>
      </header>
      <ConnectionBanner />
      <Banners />
      <UndeliveredBanner />
      <FaviconBadge />
      <main className={classes.content} id="content" tabIndex={-1}>
        <ErrorBoundary
          key={name}
          fallback={(error, retry, retryText) => (
            <LoadError title="Could not load this page" error={error} retry={retry} retryText={retryText} />
          )}
        >
          <Suspense fallback={<Loading />}>{Page ? <Page /> : <PageNotFound />}</Suspense>
        </ErrorBoundary>
      </main>
      <Acknowledging />
      <Notes />
      <KeyboardHelp isOpen={isHelpOpen} close={() => setHelpOpen(false)} />
    </div>
  );
}

function PageNotFound() {
  return (
    <EmptyState title="Page not found">
      <a href="#/alerts">Go to Alerts</a>
    </EmptyState>
  );
}

/** Following the link to `#content` would change the address, and so leave the page. */
function skipToContent(event: { preventDefault(): void }): void {
  event.preventDefault();
  document.getElementById('content')?.focus();
}
