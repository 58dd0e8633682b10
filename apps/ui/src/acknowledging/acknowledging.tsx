import { Button, TextInput } from '@mantine/core';
import type { Acknowledgement } from '@tocsin/api/acknowledgements';
import type { Alert } from '@tocsin/api/live-events';
import { useState } from 'react';
import { errorText, NoResponseError } from '../api/request.client';
import { userName } from '../browser/local-storage.client';
import { SharedValue } from '../browser/shared-value';
import { Dialog, NAME_MISSING, UserNameField, useSending } from '../components/dialog';
import classes from '../components/dialog.module.css';
import { LinkedText } from '../components/links';
import { Note, showFailure, showNote, UndoNote } from '../components/note';
import { plural } from '../components/texts';
import { acknowledgementOf, isActive, latestOf } from '../live/alert-properties';
import type { LiveState } from '../live/live.store';
import { live, useLive } from '../live/use-live';
import { ClockTime, TimeFromNow } from '../time/times';
import {
  acknowledgeAlerts,
  type Acknowledged,
  type AcknowledgeTarget,
  nameOf,
  withdraw,
  withdrawOwn,
} from './acknowledgements.client';

/** Acknowledged rows move down. A second tap at the same place would acknowledge the next one. */
const DOUBLE_TAP_MS = 500;

interface OpenDialog extends AcknowledgeTarget {
  /** Who had the alerts when the dialog opened. Only that person is replaced: somebody else may be faster while it is open. Null:
   *  nobody. */
  readonly replaced: string | null;
}

const dialog = new SharedValue<OpenDialog | null>(null);
/** Fingerprints of alerts whose requests are under way. */
const sending = new Set<string>();
let lastTapMs = -Infinity;

// "Back" in the browser closes the dialog with its page.
addEventListener('hashchange', closeDialog);

function closeDialog(): void {
  dialog.set(null);
}

export function openAcknowledgeDialog(shown: AcknowledgeTarget): void {
  openDialog(withoutTaken(shown));
}

function openDialog(target: AcknowledgeTarget): void {
  dialog.set({ ...target, replaced: currentOf(target.alerts, live.get())?.by ?? null });
}

/** The latest acknowledgement of any of the alerts. */
function currentOf(alerts: readonly Alert[], { groups }: Pick<LiveState, 'groups'>): Acknowledgement | null {
  return latestOf(alerts.map((alert) => acknowledgementOf(alert, groups)));
}

/** Acknowledges the alerts at once. Opens the dialog if the name is not known, or somebody has them already. */
export function acknowledge(shown: AcknowledgeTarget): void {
  const target = withoutTaken(shown);
  const { alerts } = target;
  const isDoubleTap = performance.now() - lastTapMs < DOUBLE_TAP_MS;
  if (isDoubleTap || alerts.every(({ fingerprint }) => sending.has(fingerprint))) return;
  const { groups } = live.get();
  if (userName() === '' || !alerts.some((alert) => isActive(alert, groups))) openDialog(target);
  else void acknowledgeNow(target);
}

/** Only the alerts on which nobody works. If there are none, all: to change that. */
function withoutTaken({ groups: ids, alerts: shown }: AcknowledgeTarget): AcknowledgeTarget {
  const { groups, alertById } = live.get();
  // The list may be paused.
  const alerts = shown.map((alert) => alertById.get(alert.fingerprint) ?? alert);
  const left = alerts.filter((alert) => acknowledgementOf(alert, groups) === null);
  return { groups: ids, alerts: left.length > 0 ? left : alerts };
}

async function acknowledgeNow(target: AcknowledgeTarget): Promise<void> {
  const name = nameOfTarget(target);
  const fingerprints = target.alerts.map(({ fingerprint }) => fingerprint);
  const key = `acknowledging ${fingerprints.join(' ')}`;
  lastTapMs = performance.now();
  for (const one of fingerprints) sending.add(one);
  const close = showNote(key, <Note>Acknowledging {name} …</Note>);
  try {
    const acknowledged = await acknowledgeAlerts(target, { by: userName(), replace: false });
    lastTapMs = performance.now();
    close();
    showAcknowledged(acknowledged);
  } catch (error) {
    const text = `${name === '' ? 'Not' : `${name} not`} acknowledged: ${errorText(error)}`;
    const closeFailure = showFailure(key, text, () => openDialog(target));
    if (error instanceof NoResponseError) onceTaken(target, closeFailure);
  } finally {
    for (const one of fingerprints) sending.delete(one);
  }
}

/** Calls `then` as soon as somebody works on all of the alerts that still fire. */
function onceTaken({ alerts }: AcknowledgeTarget, then: () => void): void {
  const check = (): void => {
    const { groups, alertById } = live.get();
    const firing = alerts.flatMap(({ fingerprint }) => alertById.get(fingerprint) ?? []);
    if (firing.some((alert) => acknowledgementOf(alert, groups) === null)) return;
    unsubscribe();
    then();
  };
  const unsubscribe = live.subscribe(check);
  check();
}

/** Replaces the note about earlier ones. */
function showAcknowledged({ groups, alerts, by }: Acknowledged): void {
  const { length: count } = alerts;
  const text = `${withName(nameOfTarget({ groups, alerts }))}${count} ${plural(count, 'alert')} acknowledged as ${by}.`;
  const change = (): void => {
    close();
    // The page may not know the own acknowledgement yet.
    dialog.set({ groups, alerts, replaced: by });
  };
  const close = showNote(
    'acknowledged',
    <UndoNote
      key={text}
      text={text}
      undo={() => withdrawOwn({ groups, alerts }, by, live.get().alertById)}
      stillDone="Still acknowledged"
      onClose={() => close()}
    >
      <Button size="compact-sm" variant="subtle" color="gray" onClick={change}>
        Change
      </Button>
    </UndoNote>,
  );
}

function nameOfTarget({ groups, alerts }: AcknowledgeTarget): string {
  return nameOf(groups, { alerts, groups: live.get().groups });
}

function withName(name: string): string {
  return name === '' ? '' : `${name}: `;
}

/** The dialog, while it is open. */
export function Acknowledging() {
  const opened = dialog.use();
  return (
    opened && <AcknowledgeDialog key={opened.alerts.map(({ fingerprint }) => fingerprint).join(' ')} opened={opened} />
  );
}

/** Values of `until`. Without one, the acknowledgement ends with its alerts or after `acknowledge_timeout`. */
const durations = [
  ['For 1 h', '1h'],
  ['For 4 h', '4h'],
] as const;

/** Acknowledges alerts with a name, a note and an end, or withdraws their acknowledgement. */
function AcknowledgeDialog({ opened }: { opened: OpenDialog }) {
  const state = useLive();
  // Without those that have resolved.
  const alerts = opened.alerts.flatMap(({ fingerprint }) => state.alertById.get(fingerprint) ?? []);
  const target = { groups: opened.groups, alerts };
  const alertsName = nameOfTarget(target);
  const current = currentOf(alerts, state);
  const { length: count } = alerts;
  const groupCount = target.groups.filter((id) => alerts.some(({ groups }) => groups.includes(id))).length;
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
          setUnanswered(error instanceof NoResponseError ? { before: current } : null);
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
      replace: opened.replaced !== null && (current === null || current.by === opened.replaced),
      ...(note.trim() !== '' && { note: note.trim() }),
      ...(until !== undefined && { until }),
    };
    void send(async () => {
      const acknowledged = await acknowledgeAlerts(target, body);
      // After "back", the dialog of other alerts may be open.
      if (dialog.get() === opened) closeDialog();
      // Somebody who changes an acknowledgement sees that in its place.
      if (current === null) showAcknowledged(acknowledged);
    }, 'Not acknowledged');
  };

  return (
    <Dialog
      title={`Acknowledge ${count} ${plural(count, 'alert')}${groupCount > 1 ? ` in ${groupCount} groups` : ''}`}
      isSending={isSending}
      onClose={closeDialog}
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
                void send(() => withdraw(target, name.trim(), current.by).then(closeDialog), 'Still acknowledged')
              }
            >
              Withdraw
            </Button>
          )}
        </div>
        <p className="small-print">
          Without a time, it lasts until the alerts resolve, or as long as their escalation policy allows. Everybody who
          was notified gets a message.
        </p>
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
