import { Button } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import {
  describeTestResponse,
  type Integration,
  type IntegrationTest,
  type Receiver,
  type ReceiverTest,
} from '@tocsin/api/receivers';
import { type IntegrationHistory, toIntegrationName } from '@tocsin/api/timeline';
import { useState } from 'react';
import { request } from '../../api/request.client';
import { formatFilterAddress } from '../../filter/filter-params';
import { useSettings } from '../../browser/local-storage.client';
import { formatClockTime } from '../../time/format-time';
import { ClockTime, TimeFromNow, useNow } from '../../time/times';
import { Timeline } from '../../timeline/timeline';
import {
  clearExpiredPause,
  CHART_HEIGHT,
  CHART_HOURS,
  describeCounts,
  describeFallback,
  buildHourBars,
  getIntegrationHealth,
} from '../../receivers/notification-history';
import classes from './receivers.module.css';

interface Props {
  readonly receiver: Receiver;
  /** The notification history of all receivers' integrations. Undefined while loading. */
  readonly history: readonly IntegrationHistory[] | undefined;
}

/** Renders a receiver with the delivery status of each integration, a test button, and its timeline. */
export function ReceiverRow({ receiver: { name, integrations, escalation }, history }: Props) {
  const [isTimelineOpen, setTimelineOpen] = useState(false);
  const testPath = `tocsin/v1/receivers/${encodeURIComponent(name)}/test`;
  const test = useMutation({ mutationFn: () => request<ReceiverTest>(testPath, { method: 'POST' }) });
  return (
    <li>
      <div className={classes.head}>
        <h3>{name}</h3>
        {integrations.length === 0 && <span className="dimmed">no integrations</span>}
        {escalation && <span className="dimmed">{escalationText(escalation)}</span>}
        <span className={classes.actions}>
          <Button
            size="compact-xs"
            variant="subtle"
            aria-label={`Timeline of ${name}`}
            aria-expanded={isTimelineOpen}
            onClick={() => setTimelineOpen(!isTimelineOpen)}
          >
            {isTimelineOpen ? 'Hide timeline' : 'Timeline'}
          </Button>
          {integrations.length > 0 && (
            <Button
              size="compact-xs"
              variant="default"
              aria-label={`Send test to ${name}`}
              loading={test.isPending}
              onClick={() => test.mutate()}
            >
              Send test
            </Button>
          )}
        </span>
      </div>
      {integrations.length > 0 && (
        <ul className={classes.integrations}>
          {integrations.map((integration) => (
            <IntegrationRow
              key={integration.integration}
              receiver={name}
              name={toIntegrationName(integration.integration).name}
              integration={integration}
              history={history?.find((one) => one.integration === integration.integration)}
            />
          ))}
        </ul>
      )}
      {test.error && (
        <p className={classes.error} role="alert">
          Test failed: {test.error.message}
        </p>
      )}
      {test.data && (
        <ul className={classes.testResults} role="status" aria-label="Test result">
          {test.data.integrations.map((result) => (
            <li key={result.integration} data-outcome={result.outcome}>
              {testResultText(result)}
              <TestResponse result={result} />
            </li>
          ))}
        </ul>
      )}
      {isTimelineOpen && <Timeline query={{ receiver: name }} limit={10} />}
    </li>
  );
}

/** Describes the steps of a policy: `escalates to alice, after 10m bob and db-slack`. */
function escalationText(steps: NonNullable<Receiver['escalation']>): string {
  const texts = steps.map(({ after, notify }) => `${after === '0s' ? '' : `after ${after} `}${notify.join(' and ')}`);
  return `escalates to ${texts.join(', ')}`;
}

interface IntegrationRowProps {
  readonly receiver: string;
  readonly name: string;
  readonly integration: Integration;
  /** Undefined while loading, or if the integration had no notifications. */
  readonly history: IntegrationHistory | undefined;
}

function IntegrationRow({ receiver, name, integration: loaded, history }: IntegrationRowProps) {
  const integration = clearExpiredPause(loaded, useNow());
  return (
    <li>
      <span className={classes.dot} data-health={getIntegrationHealth(integration)} aria-hidden />
      <span>{name}</span>
      <div className="dimmed">
        <DeliveryStatus integration={integration} />
        {history?.fallback && <FallbackNote fallback={history.fallback} />}
      </div>
      {history !== undefined && <NotificationChart receiver={receiver} history={history} />}
    </li>
  );
}

function DeliveryStatus({ integration }: { integration: Integration }) {
  const { waiting, pausedUntil, lastAttempt } = integration;
  return (
    <>
      {lastAttempt === null && 'no notifications since this notifier started'}
      {lastAttempt?.outcome === 'delivered' && (
        <>
          last notification <TimeFromNow ms={Date.parse(lastAttempt.at)} /> ago
        </>
      )}
      {lastAttempt?.outcome === 'failed' && (
        <>
          failed <TimeFromNow ms={Date.parse(lastAttempt.at)} /> ago: {lastAttempt.error}
        </>
      )}
      {pausedUntil !== null && (
        <>
          {'; rate limited until '}
          <ClockTime ms={Date.parse(pausedUntil)} seconds />
        </>
      )}
      {waiting > 0 && <strong>; {waiting} pending</strong>}
    </>
  );
}

function TestResponse({ result }: { result: IntegrationTest }) {
  const response = describeTestResponse(result);
  return response === null ? null : <div className={`dimmed ${classes.testResponse}`}>Response: {response}</div>;
}

function testResultText({ integration, outcome, degraded, error, durationMs }: IntegrationTest): string {
  const details = `${integration}, ${Math.round(durationMs)} ms`;
  if (outcome === 'failed') return `Failed (${details}): ${error ?? 'unknown error'}`;
  return degraded === undefined
    ? `Delivered (${details})`
    : `Delivered with the fallback message (${details}): ${degraded}`;
}

/** The width of one hour's bar in pixels. */
const HOUR_WIDTH = 5;

interface NotificationChartProps {
  readonly receiver: string;
  readonly history: IntegrationHistory;
}

/** Charts an integration's notifications per hour, with the totals beside the chart. */
function NotificationChart({ receiver, history: { hours } }: NotificationChartProps) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  return (
    <div className={classes.history}>
      <svg className={classes.chart} width={CHART_HOURS * HOUR_WIDTH} height={CHART_HEIGHT + 1} aria-hidden>
        {buildHourBars(hours, nowMs).map(({ index, atMs, text, parts }) => (
          <g key={index}>
            <title>{`${formatClockTime(atMs, nowMs, zone)}: ${text}`}</title>
            {parts.map(({ kind, y, height }) => (
              <rect key={kind} data-kind={kind} x={index * HOUR_WIDTH} y={y} width={HOUR_WIDTH - 1} height={height} />
            ))}
          </g>
        ))}
        <line x2="100%" y1={CHART_HEIGHT + 0.5} y2={CHART_HEIGHT + 0.5} />
      </svg>
      <a href={formatFilterAddress('history', { '@receiver': receiver })}>{describeCounts(hours)}</a>
    </div>
  );
}

/** Says that Tocsin sent a built-in fallback message because the user's template failed, and shows the error. */
function FallbackNote({ fallback }: { fallback: NonNullable<IntegrationHistory['fallback']> }) {
  return (
    <p className={classes.fallback}>
      {describeFallback(fallback)}, last at <ClockTime ms={Date.parse(fallback.at)} />: {fallback.error}
    </p>
  );
}
