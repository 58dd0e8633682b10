import { Button } from '@mantine/core';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import type {
  FailedNotification,
  FailedNotifications,
  Receivers,
  Schedule,
  Schedules,
  Shift,
} from '@tocsin/api/receivers';
import type { NotificationHistory } from '@tocsin/api/timeline';
import { useState } from 'react';
import { requestChange, useApi } from '../../api/request.client';
import { LabelList } from '../../components/label-list';
import { DocumentPage, PageSection } from '../../components/page-layout';
import { NotLoaded, StaleNote } from '../../components/states';
import { plural } from '../../components/texts';
import { ClockTime } from '../../time/times';
import { ReceiverRow } from './receiver-row';
import classes from './receivers.module.css';

const REFRESH_MS = 5_000;
/** The notifier reads a day of the timeline for it. */
const HISTORY_REFRESH_MS = 60_000;
const SCHEDULES_REFRESH_MS = 30_000;

const MAX_FAILED = 200;
const FAILED_PATH = `tocsin/v1/dead-letters?limit=${MAX_FAILED}`;

/** `#/receivers` */
export default function ReceiversPage() {
  const receivers = useApi<Receivers>('tocsin/v1/receivers', { refetchInterval: REFRESH_MS });
  const deadLetters = useApi<FailedNotifications>(FAILED_PATH, { refetchInterval: REFRESH_MS });
  const history = useApi<NotificationHistory>('tocsin/v1/timeline/notifications', {
    refetchInterval: HISTORY_REFRESH_MS,
  }).data;
  const onCall = useApi<Schedules>('tocsin/v1/schedules', { refetchInterval: SCHEDULES_REFRESH_MS });
  const schedules = onCall.data?.schedules ?? [];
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
      {onCall.data === undefined && onCall.error && <NotLoaded query={onCall} title="Could not load who is on call" />}
      {schedules.length > 0 && (
        <PageSection title="On call">
          <ul className={classes.list}>
            {schedules.map((schedule) => (
              <ScheduleRow key={schedule.name} schedule={schedule} />
            ))}
          </ul>
        </PageSection>
      )}
      {failed.length > 0 && (
        <PageSection title="Failed notifications" note="The latest for each group">
          <ul className={classes.list}>
            {failed.map((notification) => (
              <FailedRow key={notification.id} notification={notification} />
            ))}
          </ul>
          {deadLetters.data?.next !== null && <p className={classes.note}>Showing the first {MAX_FAILED}.</p>}
        </PageSection>
      )}
      <PageSection title="All receivers" note={history && <HistoryNote from={history.from} />}>
        <ul className={classes.list}>
          {data.receivers.map((receiver) => (
            <ReceiverRow key={receiver.name} receiver={receiver} history={history?.integrations} />
          ))}
        </ul>
      </PageSection>
    </DocumentPage>
  );
}

function HistoryNote({ from }: { from: string }) {
  return (
    <>
      Notifications by hour since <ClockTime ms={Date.parse(from)} />
    </>
  );
}

/** Who is on call now and next. */
function ScheduleRow({ schedule: { name, shifts } }: { schedule: Schedule }) {
  const [isOpen, setOpen] = useState(false);
  const [current, next] = shifts;
  if (current === undefined) return null;
  return (
    <li className={classes.receiver}>
      <div className={classes.head}>
        <h3>{name}</h3>
        <span>
          <Person shift={current} />
          {current.until !== null && (
            <span className={classes.note}>
              {' '}
              until <ClockTime ms={Date.parse(current.until)} />
              {next !== undefined && <>, then {next.person ?? 'nobody'}</>}
            </span>
          )}
        </span>
        {shifts.length > 1 && (
          <span className={classes.actions}>
            <Button size="compact-xs" variant="subtle" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
              {isOpen ? 'Hide shifts' : 'Shifts'}
            </Button>
          </span>
        )}
      </div>
      {isOpen && (
        <ul className={classes.shifts}>
          {shifts.map((shift, at) => (
            <li key={shift.from}>
              <span className={classes.note}>{at === 0 ? 'now' : <ClockTime ms={Date.parse(shift.from)} />}</span>
              <Person shift={shift} />
            </li>
          ))}
        </ul>
      )}
    </li>
  );
}

function Person({ shift: { person } }: { shift: Shift }) {
  return person === null ? <strong className={classes.error}>nobody</strong> : <strong>{person}</strong>;
}

function FailedRow({ notification }: { notification: FailedNotification }) {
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
  return (
    <li className={classes.receiver}>
      <div className={classes.head}>
        <h3>{integration}</h3>
        <LabelList labels={groupLabels} />
        <span className={classes.actions}>
          <Button size="compact-xs" variant="default" loading={isPending} onClick={() => mutate('retry')}>
            Retry
          </Button>
          <Button size="compact-xs" variant="subtle" disabled={isPending} onClick={() => mutate('dismiss')}>
            Dismiss
          </Button>
        </span>
      </div>
      <p className={classes.reason}>
        Failed at <ClockTime ms={Date.parse(givenUpAt)} />{' '}
        {attempts === 0
          ? 'without an attempt because of earlier failures'
          : `after ${attempts} ${plural(attempts, 'attempt')}`}
        : {error}
      </p>
      {mutation.error && (
        <p className={classes.error} role="alert">
          {mutation.error.message}
        </p>
      )}
    </li>
  );
}
