import { Button, TextInput } from '@mantine/core';
import type { Acknowledgement } from '@tocsin/api/acknowledgements';
import { useState } from 'react';
import { NoAnswerError } from '../api/request.client';
import { userName } from '../browser/local-storage.client';
import { Dialog, NAME_MISSING, UserNameField, useSending } from '../components/dialog';
import classes from '../components/dialog.module.css';
import { LinkedText } from '../components/links';
import { plural } from '../components/texts';
import { ClockTime, TimeFromNow } from '../time/times';
import { acknowledgeAlerts, type Acknowledged, type AcknowledgeTarget, withdraw } from './acknowledgements.client';

/** Values of `until`. Without one, the acknowledgement ends with its alerts or after `acknowledge_timeout`. */
const durations = [
  ['For 1 h', '1h'],
  ['For 4 h', '4h'],
] as const;

interface Props {
  readonly target: AcknowledgeTarget;
  /** What the alerts have in common: `DiskFull cluster="eu1"`. '': nothing. */
  readonly name: string;
  /** Null: nobody has acknowledged any of them. */
  readonly current: Acknowledgement | null;
  /** Whether to replace the acknowledgement of somebody else. */
  readonly replaces: boolean;
  readonly onClose: () => void;
  readonly onAcknowledged: (acknowledged: Acknowledged) => void;
}

/** Acknowledges alerts with a name, a note and an end, or withdraws their acknowledgement. */
export function AcknowledgeDialog({ target, name: alertsName, current, replaces, onClose, onAcknowledged }: Props) {
  const { length: count } = target.alerts;
  const groupCount = target.groups.filter((id) => target.alerts.some(({ groups }) => groups.includes(id))).length;
  const [name, setName] = useState(userName);
  const [note, setNote] = useState(current?.by === name ? (current.note ?? '') : '');
  const { isSending, failure, setFailure, send: sendChange } = useSending();
  /** The acknowledgement before a request without an answer. If it changes, the request has worked. Null: there was an answer. */
  const [unanswered, setUnanswered] = useState<{ readonly before: Acknowledgement | null } | null>(null);
  const hasWorked = unanswered !== null && unanswered.before?.at !== current?.at;

  const send = (change: () => Promise<void>, failed: string): Promise<void> =>
    sendChange(
      () =>
        change().catch((error: unknown) => {
          setUnanswered(error instanceof NoAnswerError ? { before: current } : null);
          throw error;
        }),
      (reason, isNote) => `${isNote && alertsName !== '' ? `${alertsName}: ` : ''}${failed}: ${reason}`,
    );
  const acknowledge = (until?: string): void => {
    const by = name.trim();
    setUnanswered(null);
    if (by === '') return setFailure(NAME_MISSING);
    const body = {
      by,
      replace: replaces,
      ...(note.trim() !== '' && { note: note.trim() }),
      ...(until !== undefined && { until }),
    };
    void send(async () => onAcknowledged(await acknowledgeAlerts(target, body)), 'Not acknowledged');
  };

  return (
    <Dialog
      title={`Acknowledge ${count} ${plural(count, 'alert')}${groupCount > 1 ? ` in ${groupCount} groups` : ''}`}
      isSending={isSending}
      onClose={onClose}
    >
      {alertsName !== '' && <p className={classes.name}>{alertsName}</p>}
      {current !== null && (
        <p className={classes.acknowledged}>
          <AcknowledgedText acknowledgement={current} />
        </p>
      )}
      <form
        onSubmit={(event) => {
          event.preventDefault();
          acknowledge();
        }}
      >
        <UserNameField value={name} onChange={setName} />
        <TextInput
          label="Note (optional)"
          value={note}
          mt="xs"
          data-autofocus={current !== null || undefined}
          onChange={(event) => setNote(event.currentTarget.value)}
        />
        {failure !== '' && !hasWorked && (
          <p className={classes.error} role="alert">
            {failure}
          </p>
        )}
        <div className={classes.buttons}>
          <Button type="submit" size="sm" data-autofocus={current === null || undefined} disabled={isSending}>
            Acknowledge
          </Button>
          {durations.map(([text, until]) => (
            <Button key={until} size="sm" variant="default" disabled={isSending} onClick={() => acknowledge(until)}>
              {text}
            </Button>
          ))}
          {current !== null && (
            <Button
              size="sm"
              px="xs"
              variant="subtle"
              color="gray"
              disabled={isSending}
              onClick={() =>
                void send(() => withdraw(target, name.trim(), current.by).then(onClose), 'Still acknowledged')
              }
            >
              Withdraw
            </Button>
          )}
        </div>
      </form>
    </Dialog>
  );
}

interface AcknowledgedTextProps {
  readonly acknowledgement: Acknowledgement;
  /** Nobody has acknowledged the alert for others. Default: for all. */
  readonly receiver?: string;
}

/** `Acknowledged by bob, 12m ago, until 14:30: looking at it`. */
export function AcknowledgedText({ acknowledgement: { by, at, until, note }, receiver }: AcknowledgedTextProps) {
  return (
    <>
      Acknowledged by {by}
      {receiver !== undefined && ` for ${receiver} only`}, <TimeFromNow ms={at} /> ago
      {until !== undefined && (
        <>
          , until <ClockTime ms={until} />
        </>
      )}
      {note !== undefined && (
        <>
          : <LinkedText>{note}</LinkedText>
        </>
      )}
    </>
  );
}
