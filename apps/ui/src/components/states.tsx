import { Button, Loader } from '@mantine/core';
import type { UseQueryResult } from '@tanstack/react-query';
import { type ReactNode, useEffect, useState } from 'react';
import { RequestError } from '../api/request.client';
import { live } from '../live/use-live';
import { ClockTime, TimeFromNow, useNow } from '../time/times';
import { PageTitle } from './page-layout';
import classes from './page-layout.module.css';

/** Whether the component has been there for this long. */
export function useIsAfter(ms: number): boolean {
  const [isAfter, setAfter] = useState(false);
  useEffect(() => {
    const timer = setTimeout(() => setAfter(true), ms);
    return () => clearTimeout(timer);
  }, [ms]);
  return isAfter;
}

/** Appears after a moment, so that it does not flash when data arrives at once. */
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

/** `children`: why there is nothing to show, or what to do about it. */
export function EmptyState({ title, children }: { title: string; children?: ReactNode }) {
  return (
    <div className={classes.state}>
      <h2>{title}</h2>
      {children !== undefined && <div>{children}</div>}
    </div>
  );
}

/** `purpose`: what the page does with one, such as `show rules`. `title`: of the page, if this is all that it shows. */
export function NoEvaluator({ title, purpose }: { title?: string; purpose: string }) {
  return (
    <>
      {title !== undefined && <PageTitle>{title}</PageTitle>}
      <EmptyState title="No evaluator configured">
        Set <code>--evaluator.url</code> on the notifier to {purpose}.
      </EmptyState>
    </>
  );
}

const DEFAULT_TITLE = 'Could not load data';

interface LoadErrorProps {
  readonly title?: string;
  readonly error: Error;
  /** When it first failed, epoch ms. Default: not shown. */
  readonly sinceMs?: number;
  readonly retry: () => unknown;
  readonly retryText?: string;
}

export function LoadError({ title = DEFAULT_TITLE, error, sinceMs, retry, retryText = 'Retry' }: LoadErrorProps) {
  const [isRetrying, setRetrying] = useState(false);
  const press = async (): Promise<void> => {
    setRetrying(true);
    await retry();
    setRetrying(false);
  };
  return (
    <div className={classes.state} role="alert">
      <h2>{title}</h2>
      <p>{error.message}</p>
      {sinceMs !== undefined && (
        <p>
          Tried since <ClockTime ms={sinceMs} />
        </p>
      )}
      <Button variant="default" size="xs" loading={isRetrying} onClick={() => void press()}>
        {retryText}
      </Button>
    </div>
  );
}

interface NotLoadedProps {
  readonly query: Pick<UseQueryResult, 'error' | 'errorUpdatedAt' | 'isFetching' | 'refetch'>;
  /** Of an error. */
  readonly title?: string;
}

/** For a query without data: that it is loading, or why that failed. */
export function NotLoaded({ query, title = DEFAULT_TITLE }: NotLoadedProps) {
  const { error, errorUpdatedAt, isFetching, refetch } = query;
  if (error === null) return <Loading />;
  // An invalid request, such as a misspelt query, never worked: then the time of the first failure says nothing.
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

/** A refresh may be late by this time, ms. */
const GRACE_MS = 10_000;

interface StaleNoteProps {
  readonly query: Pick<UseQueryResult, 'error' | 'dataUpdatedAt' | 'isFetching' | 'refetch'>;
  /** How often the page refreshes its data, ms. */
  readonly everyMs?: number;
}

/** Warns when a refresh is overdue. */
export function StaleNote({ query, everyMs = 10_000 }: StaleNoteProps) {
  const { error, dataUpdatedAt, isFetching, refetch } = query;
  const updatedMs = dataUpdatedAt + live.get().clockOffsetMs;
  const isFresh = useNow(5_000) - updatedMs < everyMs + GRACE_MS;
  // 0: the data of another question is shown until the answer arrives.
  if (isFresh || dataUpdatedAt === 0) return null;
  const note = (
    <p className={classes.stale} role="status" data-failed={error !== null || undefined}>
      <span>
        Last updated <TimeFromNow ms={updatedMs} /> ago. {error?.message}
      </span>
      <Button size="compact-xs" variant="default" onClick={() => void refetch()}>
        Refresh
      </Button>
    </p>
  );
  return isFetching && error === null ? <IfSlow>{note}</IfSlow> : note;
}

/** A tab that was hidden has old data, too, but usually it is refreshed at once. */
function IfSlow({ children }: { children: ReactNode }) {
  return useIsAfter(5_000) ? children : null;
}
