import { Button } from '@mantine/core';
import { countIf } from '@tocsin/common/collections';
import type { ReactNode } from 'react';
import { formatAddress } from '../browser/address';
import { useAddress } from '../browser/use-address';
import { FilterIcon } from '../components/icons';
import { formatLargeCount } from '../components/texts';
import { isFromLink, setOwnFilter, useOwnFilter } from '../features/filter/own-filter';
import { isRegexEngineLoading } from '../features/filter/regex-engine';
import { createAlertFilter, formatTerms, hasAge } from '../features/filter/term';
import { useFilter } from '../features/filter/use-filter';
import { ABOUT_TOCSIN_FILTER, isAboutTocsin, listActiveAlerts } from '../live/alert-properties';
import { useLive } from '../live/use-live';
import { useNow } from '../time/times';
import classes from './shell.module.css';

/** Says on every screen that the user's own filter is on and how much it hides, or that a link has filtered the list. */
export function FilterBanner() {
  const [screen = 'alerts'] = useAddress().path;
  const own = useOwnFilter();
  const listed = useFilter();
  const isOn = own.terms.length > 0;
  const filter = <code>{formatTerms(own.terms)}</code>;
  if (screen === 'alerts' && isFromLink(listed, own)) {
    return (
      <Notice action="Keep as my filter" onAction={() => setOwnFilter(listed.terms)}>
        A link filtered this list. <a href="#/alerts">{isOn ? <>Back to your filter {filter}</> : 'Show all alerts'}</a>
      </Notice>
    );
  }
  if (own.errors.length > 0 && !isRegexEngineLoading()) {
    return (
      <Notice action="Forget filter" onAction={() => setOwnFilter([])}>
        Your filter is invalid, so all alerts are shown. {own.errors.join(' ')}
      </Notice>
    );
  }
  if (!isOn) return null;
  return (
    <Notice action="Show all" onAction={() => (screen === 'alerts' ? listed.setTerms([]) : setOwnFilter([]))}>
      Your alert filter {filter} <HiddenAlerts />
    </Notice>
  );
}

function Notice({ action, onAction, children }: { action: string; onAction: () => void; children: ReactNode }) {
  return (
    <section className={classes.banner} data-filter aria-label="Active filter">
      <FilterIcon />
      <span>{children}</span>
      <Button size="compact-xs" onClick={onAction}>
        {action}
      </Button>
    </section>
  );
}

function HiddenAlerts() {
  const live = useLive();
  const { terms } = useOwnFilter();
  const nowMs = useNow(hasAge(terms) ? 10_000 : 86_400_000);
  const all = listActiveAlerts(live);
  const active = all.filter(createAlertFilter(terms, live.groups, nowMs));
  if (all.length === active.length) return 'is on.';
  const hidden = `hides ${formatLargeCount(all.length - active.length, 'active alert')}`;
  const faults = countIf(all, isAboutTocsin) - countIf(active, isAboutTocsin);
  if (faults === 0) return `${hidden}.`;
  return (
    <>
      {hidden}, including{' '}
      <a href={formatAddress(['alerts'], [['filter', ABOUT_TOCSIN_FILTER]])}>
        <strong>{faults} about Tocsin itself</strong>
      </a>
      .
    </>
  );
}
