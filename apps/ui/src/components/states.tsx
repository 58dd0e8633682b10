import { Button, Loader } from '@mantine/core';
import { useTimeout } from '@mantine/hooks';
import type { UseQueryResult } from '@tanstack/react-query';
import { type ReactNode, useState } from 'react';
import { RequestError } from '../api/request';
import { live } from '../live/use-live';
import { ClockTime, TimeFromNow, useNow } from '../time/times';
import classes from './states.module.css';
import { useOwnRetryButton, useRetry } from './use-retry';

/** Returns whether the component has been mounted for at least `ms`. */
export function useIsAfter(ms: number): boolean {
  const [isAfter, setAfter] = useState(false);
  useTimeout(() => setAfter(true), ms, { autoInvoke: true });
  return isAfter;
}

/** Renders a spinner after a short delay, so that it doesn't flash when the data arrives quickly. */
export function Loading({ children = 'Loading …' }: { children?: ReactNode }) {
  const isShown = useIsAfter(250);
  if (!isShown) return null;
  return (
    <div className={classes.state} role="status">
      <Loader size="sm" color="gray" />
      <p>{children}</p>
    </div>
  );
}

/** Renders the placeholder for an empty list. `children` explain why it is empty or what to do about it. */
export function EmptyState({ title, children }: { title: string; children?: ReactNode }) {
  return (
    <div className={classes.state}>
      <h2>{title}</h2>
      {children !== undefined && <div>{children}</div>}
    </div>
  );
}

/** Warns that the URL selects a row that doesn't exist. `noun` names the kind of row, such as `receiver`. */
export function MissingRowWarning({ noun }: { noun: string }) {
  return (
    <p className={classes.stale} role="status" data-failed>
      The selected {noun} doesn't exist. It may have been renamed or removed.
    </p>
  );
}

const DEFAULT_TITLE = 'Could not load data';

interface LoadErrorProps {
  readonly title?: string;
  readonly error: Error;
  /** The time of the first failure, in epoch ms. If omitted, no time is shown. */
  readonly sinceMs?: number;
  readonly retry: () => unknown;
  readonly retryText?: string;
}

/** Renders the error of a failed request with a retry button. */
export function LoadError({ title = DEFAULT_TITLE, error, sinceMs, retry, retryText = 'Retry' }: LoadErrorProps) {
  const [isRetrying, setRetrying] = useState(false);
  const retryLostRequests = useRetry();
  useOwnRetryButton();
  const press = async (): Promise<void> => {
    setRetrying(true);
    await retryLostRequests(retry);
    setRetrying(false);
  };
  return (
    <div className={classes.state} role="alert">
      <h2>{title}</h2>
      <p>{error.message}</p>
      {sinceMs !== undefined && (
        <p>
          Failing since <ClockTime at={sinceMs} />
        </p>
      )}
      <Button size="xs" loading={isRetrying} onClick={() => void press()}>
        {retryText}
      </Button>
    </div>
  );
}

interface NotLoadedProps {
  readonly query: Pick<UseQueryResult, 'error' | 'errorUpdatedAt' | 'isFetching' | 'refetch'>;
  /** The heading to show if the query failed. */
  readonly title?: string;
}

/** Renders a spinner or the error for a query that has no data yet. */
export function NotLoaded({ query, title = DEFAULT_TITLE }: NotLoadedProps) {
  const { error, errorUpdatedAt, isFetching, refetch } = query;
  if (error === null) return <Loading />;
  // Omit "Failing since" for a 4xx error, such as a misspelled query, because that request never worked.
  const isMistake = error instanceof RequestError && error.status < 500;
  const sinceMs = errorUpdatedAt + live.get().clockOffsetMs;
  return (
    <>
      <LoadError title={title} error={error} {...(!isMistake && { sinceMs })} retry={refetch} />
      {isFetching && (
        <IfSlow>
          <Loading>Trying again …</Loading>
        </IfSlow>
      )}
    </>
  );
}

/** How late a refresh may be before the data counts as stale. */
const GRACE_MS = 10_000;

interface StaleDataWarningProps {
  readonly query: Pick<UseQueryResult, 'error' | 'dataUpdatedAt' | 'isFetching' | 'refetch'>;
  /** The refresh interval of the query. Defaults to 10 seconds. */
  readonly everyMs?: number;
}

/** Warns when a refresh is overdue. */
export function StaleDataWarning({ query, everyMs = 10_000 }: StaleDataWarningProps) {
  const { error, dataUpdatedAt, isFetching, refetch } = query;
  const retryLostRequests = useRetry();
  const updatedMs = dataUpdatedAt + live.get().clockOffsetMs;
  const isFresh = useNow(5_000) - updatedMs < everyMs + GRACE_MS;
  // `dataUpdatedAt` is 0 while the previous query's data is shown as a placeholder.
  if (isFresh || dataUpdatedAt === 0) return null;
  const note = (
    <p className={classes.stale} role="status" data-failed={error !== null || undefined}>
      <span>
        Last updated <TimeFromNow at={updatedMs} /> ago. {error?.message}
      </span>
      <Button size="compact-xs" onClick={() => void retryLostRequests(refetch)}>
        Refresh
      </Button>
    </p>
  );
  return isFetching && error === null ? <IfSlow>{note}</IfSlow> : note;
}

/**
 * Renders `children` only after five seconds. This keeps a warning from flashing during a quick refresh, such as when
 * the user returns to a hidden tab.
 */
function IfSlow({ children }: { children: ReactNode }) {
  return useIsAfter(5_000) ? children : null;
}

/** Renders an error that screen readers announce, or nothing if `text` is empty. */
export function ErrorText({ text, className }: { text: string | null; className: string | undefined }) {
  return (
    text && (
      <p className={className} role="alert">
        {text}
      </p>
    )
  );
}
