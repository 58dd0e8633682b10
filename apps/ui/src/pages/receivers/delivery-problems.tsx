import { Button } from '@mantine/core';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { FailedNotification, FailedNotifications } from '@tocsin/api/receivers';
import { toIntegrationName } from '@tocsin/api/timeline';
import { formatCount } from '@tocsin/common/format-count';
import { joinNonEmpty } from '@tocsin/common/text';
import { type ReactElement, useMemo, useState } from 'react';
import { useAccess } from '../../access/use-access';
import { requestChange } from '../../api/request';
import { Card, LimitedList, ProblemRow } from '../../components/card';
import { useLive } from '../../live/use-live';
import { describeFallback } from '../../features/receivers/notification-history';
import { formatReceiverAddress } from '../../features/receivers/receiver-parts';
import {
  formatIntegration,
  isUnreachable,
  type ReceiversByName,
  type ReceiverStatus,
} from '../../features/receivers/receiver-status';
import { ClockTime } from '../../time/times';
import { searchFailures, searchReceivers } from './receiver-sections';
import { RequestDialog } from './request-dialog';

const MAX_FAILED = 200;
export const FAILED_PATH = `tocsin/v1/failed-notifications?limit=${MAX_FAILED}`;

interface Props {
  /** Undefined if they couldn't be loaded. */
  readonly failed: FailedNotifications | undefined;
  /** The searched text, or ''. */
  readonly text: string;
  readonly receiversByName: ReceiversByName;
}

/** Lists what is broken, most urgent first, or renders nothing if everything is delivered. */
export function DeliveryProblems({ failed, text, receiversByName }: Props) {
  const { alerts, isLoaded } = useLive();
  const firingGroups = useMemo(() => new Set(alerts.flatMap(({ groups }) => groups)), [alerts]);
  const receivers = searchReceivers([...receiversByName.values()], text);
  const notifications = searchFailures(failed?.failedNotifications ?? [], receivers, text);
  const isTruncated = Boolean(failed?.next);
  const hasEnded = ({ group }: FailedNotification): boolean => isLoaded && !firingGroups.has(group);
  const renderFailed = (one: FailedNotification) => (
    <FailedRow
      key={one.id}
      notification={one}
      receiver={receiversByName.get(toIntegrationName(one.integration).receiver)}
      hasEnded={hasEnded(one)}
    />
  );
  const listed = new Set(notifications.map(({ integration }) => integration));
  const rows = [
    ...notifications.filter((one) => !hasEnded(one)).map(renderFailed),
    ...receivers.flatMap((receiver) => renderFailing(receiver, listed, isTruncated)),
    ...notifications.filter(hasEnded).map(renderFailed),
    ...receivers.flatMap(renderMissedRecipients),
    ...receivers.flatMap(renderFallbacks),
  ];
  if (rows.length === 0 && !isTruncated) return null;
  return (
    <Card
      footer={
        isTruncated
          ? `Only the first ${MAX_FAILED} failed notifications are ${text === '' ? 'listed' : 'searched'}.`
          : undefined
      }
    >
      <LimitedList label="Problems" entries={rows} limit={4}>
        {(row) => row}
      </LimitedList>
    </Card>
  );
}

/**
 * Renders one row for a receiver's failing integrations, if they are still being retried or belong to a person.
 * `listed` holds the keys of the integrations that already have a row. If the list of failed notifications
 * `isTruncated`, every other failing integration gets a row too.
 */
function renderFailing(receiver: ReceiverStatus, listed: ReadonlySet<string>, isTruncated: boolean): ReactElement[] {
  const { name, isPerson, integrations } = receiver;
  const failures = integrations.flatMap(({ integration, lastAttempt, waiting }) => {
    if (lastAttempt?.outcome !== 'failed' || listed.has(integration)) return [];
    if (!isPerson && waiting === 0 && !isTruncated) return [];
    return [{ method: formatIntegration(integration), waiting, ...lastAttempt }];
  });
  if (failures.length === 0) return [];
  const consequence = `${name} cannot be ${isPerson ? 'paged' : 'notified'}`;
  const methods = failures.map(({ method }) => method).join(' or ');
  const detail = failures.map(({ method, waiting, at, error }) => (
    <div key={method}>
      {method} failed at <ClockTime at={at} />
      {waiting > 0 && `, and Tocsin is retrying ${formatCount(waiting, 'notification')}`}: {error}
    </div>
  ));
  return [
    <ProblemRow
      key={`failing ${name}`}
      tone={isUnreachable(receiver) ? 'critical' : 'warning'}
      title={isUnreachable(receiver) ? consequence : `${consequence} by ${methods}`}
      detail={detail}
      href={formatReceiverAddress(name)}
    />,
  ];
}

/** Names the addresses that a mail server last rejected while it accepted the email for others. */
function renderMissedRecipients({ name, integrations }: ReceiverStatus): ReactElement[] {
  return integrations.flatMap(({ integration, history }) => {
    if (!history?.missedRecipients) return [];
    const { at, addresses, error } = history.missedRecipients;
    return (
      <ProblemRow
        key={`missed ${integration}`}
        tone="warning"
        title={`${addresses} did not get an email`}
        note={name}
        detail={
          <>
            Other recipients got it. Last rejected at <ClockTime at={at} />: {error}
          </>
        }
        href={formatReceiverAddress(name)}
      />
    );
  });
}

/** Says that Tocsin sent built-in fallback messages, and shows the reason for the last one. */
function renderFallbacks({ name, integrations }: ReceiverStatus): ReactElement[] {
  return integrations.flatMap(({ integration, history }) => {
    if (!history?.fallback) return [];
    const { at, error } = history.fallback;
    return (
      <ProblemRow
        key={`fallback ${integration}`}
        tone="warning"
        title={`${name} did not get your message`}
        detail={
          <>
            {describeFallback(history.fallback)}, last at <ClockTime at={at} />: {error}
          </>
        }
        href={formatReceiverAddress(name)}
      />
    );
  });
}

interface FailedRowProps {
  readonly notification: FailedNotification;
  /** The receiver or person whose integration failed. Undefined if there is none. */
  readonly receiver: ReceiverStatus | undefined;
  /** Whether the notification's group has no firing alerts. */
  readonly hasEnded: boolean;
}

function FailedRow({ notification, receiver, hasEnded }: FailedRowProps) {
  const { id, integration, group, groupLabels, attempts, error, failedAt, canRetry } = notification;
  const { mayRespond, mayActOn, isAdmin } = useAccess();
  const [isRequestShown, setRequestShown] = useState(false);
  const { alerts } = useLive();
  const members = useMemo(() => alerts.filter(({ groups }) => groups.includes(group)), [alerts, group]);
  const mayDismiss = members.length === 0 ? mayRespond : mayActOn(members);
  const queryClient = useQueryClient();
  const path = `tocsin/v1/failed-notifications/${encodeURIComponent(id)}`;
  const mutation = useMutation({
    // A retry notifies the receiver of the group's current alerts, not of those from when it failed.
    mutationFn: (action: 'retry' | 'dismiss') =>
      action === 'retry' ? requestChange(`${path}/retry`, 'POST') : requestChange(path, 'DELETE'),
    onSuccess: () => queryClient.invalidateQueries({ queryKey: [FAILED_PATH] }),
  });
  const { isPending, mutate } = mutation;
  // An escalation that paged no one is also listed. It has no integration, and made no attempts.
  const { receiver: name } = toIntegrationName(integration);
  const isWebhook = integration.split('/').at(-2) === 'webhook';
  const cannotBePaged = receiver?.isPerson === true && isUnreachable(receiver);
  const attemptsText = attempts === 0 ? 'before an attempt could finish' : `after ${formatCount(attempts, 'attempt')}`;
  const subject = Object.values(groupLabels).join(', ');
  const accessibleName = [integration, ...Object.values(groupLabels)].join(', ');
  const detail = (
    <>
      {name === '' ? 'Failed' : `${formatIntegration(integration)} failed`} at <ClockTime at={failedAt} />
      {name === '' ? '' : ` ${attemptsText}`}: {error}
      {mutation.error && (
        <span className="error" role="alert">
          <br />
          {mutation.error.message}
        </span>
      )}
    </>
  );
  let title = name === '' ? 'No one was paged' : `${name} was not notified`;
  if (cannotBePaged) title = `${name} cannot be paged`;
  return (
    <ProblemRow
      tone={hasEnded && !cannotBePaged ? 'warning' : 'critical'}
      title={title}
      note={joinNonEmpty([subject, hasEnded ? 'alerts ended' : ''], ' · ')}
      detail={detail}
    >
      {isAdmin && isWebhook && (
        <Button size="xs" aria-label={`Show request ${accessibleName}`} onClick={() => setRequestShown(true)}>
          Show request
        </Button>
      )}
      {isRequestShown && <RequestDialog path={path} onClose={() => setRequestShown(false)} />}
      {mayRespond && canRetry && (
        <Button size="xs" aria-label={`Retry ${accessibleName}`} loading={isPending} onClick={() => mutate('retry')}>
          Retry
        </Button>
      )}
      {mayDismiss && (
        <Button
          size="xs"
          aria-label={`Dismiss ${accessibleName}`}
          disabled={isPending}
          onClick={() => mutate('dismiss')}
        >
          Dismiss
        </Button>
      )}
    </ProblemRow>
  );
}
