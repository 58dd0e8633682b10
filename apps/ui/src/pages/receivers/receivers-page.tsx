import { Button } from '@mantine/core';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { FailedNotification, FailedNotifications, Receivers } from '@tocsin/api/receivers';
import { toIntegrationName, type NotificationHistory } from '@tocsin/api/timeline';
import { useMemo } from 'react';
import { requestChange, useApi } from '../../api/request.client';
import { LabelList } from '../../components/label-list';
import { DocumentPage, PageSection } from '../../components/page-layout';
import { NotLoaded, StaleNote } from '../../components/states';
import { plural } from '../../components/texts';
import { useLive } from '../../live/use-live';
import { ClockTime } from '../../time/times';
import { ReceiverRow } from './receiver-row';
import classes from './receivers.module.css';

const REFRESH_MS = 5_000;
/** The notifier reads a day of the timeline for it. */
const HISTORY_REFRESH_MS = 60_000;

const MAX_FAILED = 200;
const FAILED_PATH = `tocsin/v1/dead-letters?limit=${MAX_FAILED}`;

/** `#/receivers` */
export default function ReceiversPage() {
  const receivers = useApi<Receivers>('tocsin/v1/receivers', { refetchInterval: REFRESH_MS });
  const deadLetters = useApi<FailedNotifications>(FAILED_PATH, { refetchInterval: REFRESH_MS });
  const history = useApi<NotificationHistory>('tocsin/v1/timeline/notifications', {
    refetchInterval: HISTORY_REFRESH_MS,
  }).data;
  const { alerts, isLoaded } = useLive();
  const firing = useMemo(() => new Set(alerts.flatMap(({ groups }) => groups)), [alerts]);
  const { data } = receivers;
  // Failed notifications stand at the top: if they came later, everything would jump.
  if (data === undefined || deadLetters.isPending) return <NotLoaded query={receivers} />;
  const failed = deadLetters.data?.deadLetters ?? [];
  return (
    <DocumentPage title="Receivers" intro="Delivery status of all receivers.">
      <StaleNote query={receivers} />
      {deadLetters.data === undefined && deadLetters.error && (
        <NotLoaded query={deadLetters} title="Could not load failed notifications" />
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
          {deadLetters.data?.next !== null && <p className="dimmed">Showing the first {MAX_FAILED}.</p>}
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

/** `isOver`: no alert of its group fires, so there is nothing to retry. */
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
            <span className="dimmed">Its alerts are over</span>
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
        {/* An escalation policy that reaches nobody is listed, too. It is no integration, and makes no attempts. */}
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
