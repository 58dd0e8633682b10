import { Button } from '@mantine/core';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { FailedNotification, FailedNotifications, Receivers } from '@tocsin/api/receivers';
import { toIntegrationName, type NotificationHistory } from '@tocsin/api/timeline';
import { useMemo } from 'react';
import { requestChange, useApi } from '../../api/request.client';
import { LabelList } from '../../components/label-list';
import { DocumentPage, PageSection } from '../../components/page-layout';
import { NotLoaded, StaleDataWarning } from '../../components/states';
import { plural } from '../../components/texts';
import { useLive } from '../../live/use-live';
import { ClockTime } from '../../time/times';
import { ReceiverRow } from './receiver-row';
import classes from './receivers.module.css';

const REFRESH_MS = 5_000;
/** The history refreshes rarely, because each request makes the notifier read a day of the timeline. */
const HISTORY_REFRESH_MS = 60_000;

const MAX_FAILED = 200;
const FAILED_PATH = `tocsin/v1/dead-letters?limit=${MAX_FAILED}`;

/** Renders `#/receivers`: the failed notifications, and the delivery status of every receiver. */
export default function ReceiversPage() {
  const receivers = useApi<Receivers>('tocsin/v1/receivers', { refetchInterval: REFRESH_MS });
  const failedQuery = useApi<FailedNotifications>(FAILED_PATH, { refetchInterval: REFRESH_MS });
  const history = useApi<NotificationHistory>('tocsin/v1/timeline/notifications', {
    refetchInterval: HISTORY_REFRESH_MS,
  }).data;
  const { alerts, isLoaded } = useLive();
  const firing = useMemo(() => new Set(alerts.flatMap(({ groups }) => groups)), [alerts]);
  const { data } = receivers;
  // Wait for the failed notifications, which appear at the top and would otherwise push everything down.
  if (data === undefined || failedQuery.isPending) return <NotLoaded query={receivers} />;
  const failed = failedQuery.data?.deadLetters ?? [];
  return (
    <DocumentPage title="Receivers" intro="Delivery status of all receivers.">
      <StaleDataWarning query={receivers} />
      {failedQuery.data === undefined && failedQuery.error && (
        <NotLoaded query={failedQuery} title="Could not load failed notifications" />
      )}
      {failed.length > 0 && (
        <PageSection title="Failed notifications" note="The latest for each group">
          <ul className="card entries">
            {failed.map((notification) => (
              <FailedRow
                key={notification.id}
                notification={notification}
                isOver={isLoaded && !firing.has(notification.group)}
              />
            ))}
          </ul>
          {failedQuery.data?.next !== null && <p className="dimmed">Showing the first {MAX_FAILED}.</p>}
        </PageSection>
      )}
      <PageSection title="All receivers">
        <ul className="card entries">
          {data.receivers.map((receiver) => (
            <ReceiverRow key={receiver.name} receiver={receiver} history={history?.integrations} />
          ))}
        </ul>
        {history && (
          <p className="small-print">
            The bars show notifications by hour since <ClockTime ms={Date.parse(history.from)} />.
          </p>
        )}
      </PageSection>
    </DocumentPage>
  );
}

/** Renders a failed notification. `isOver` means that its group has no firing alerts, so there is nothing to retry. */
function FailedRow({ notification, isOver }: { notification: FailedNotification; isOver: boolean }) {
  const { id, integration, groupLabels, attempts, error, givenUpAt } = notification;
  const queryClient = useQueryClient();
  const path = `tocsin/v1/dead-letters/${encodeURIComponent(id)}`;
  const mutation = useMutation({
    // A retry notifies the receiver of the group's current alerts, not of those from when it failed.
    mutationFn: (action: 'retry' | 'dismiss') =>
      action === 'retry' ? requestChange(`${path}/replay`, 'POST') : requestChange(path, 'DELETE'),
    onSuccess: () => queryClient.invalidateQueries({ queryKey: [FAILED_PATH] }),
  });
  const { isPending, mutate } = mutation;
  const how = attempts === 0 ? 'before an attempt could finish' : `after ${attempts} ${plural(attempts, 'attempt')}`;
  const what = [integration, ...Object.values(groupLabels)].join(', ');
  return (
    <li>
      <div className={classes.head}>
        <h3>{integration}</h3>
        <LabelList labels={groupLabels} />
        <span className={classes.actions}>
          {isOver ? (
            <span className="dimmed">No longer firing</span>
          ) : (
            <Button
              size="compact-xs"
              variant="default"
              aria-label={`Retry ${what}`}
              loading={isPending}
              onClick={() => mutate('retry')}
            >
              Retry
            </Button>
          )}
          <Button
            size="compact-xs"
            variant="subtle"
            aria-label={`Dismiss ${what}`}
            disabled={isPending}
            onClick={() => mutate('dismiss')}
          >
            Dismiss
          </Button>
        </span>
      </div>
      <p className={classes.reason}>
        Failed at <ClockTime ms={Date.parse(givenUpAt)} />
        {/* An escalation that reached no one is also listed. It has no integration, so omit the number of attempts. */}
        {toIntegrationName(integration).receiver === '' ? '' : ` ${how}`}: {error}
      </p>
      {mutation.error && (
        <p className={classes.error} role="alert">
          {mutation.error.message}
        </p>
      )}
    </li>
  );
}
