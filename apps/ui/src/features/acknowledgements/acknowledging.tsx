import { Button, TextInput } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import type { Acknowledgement } from '@tocsin/api/acknowledgements';
import type { Alert } from '@tocsin/api/live-events';
import { countIf } from '@tocsin/common/collections';
import { formatCount } from '@tocsin/common/format-count';
import { useState } from 'react';
import { getAccess } from '../../access/use-access';
import { getErrorMessage, NoResponseError } from '../../api/request';
import { getUserName } from '../../browser/local-storage';
import { SharedValue, useSharedValue } from '../../browser/shared-value';
import { Dialog, NAME_MISSING, UserNameField, useSending } from '../../components/dialog';
import classes from '../../components/dialog.module.css';
import { LinkedText } from '../../components/links';
import { ErrorText } from '../../components/states';
import { Toast, showFailure, showToast, UndoToast } from '../../components/toast';
import { getAcknowledgement, isActive, findLatest } from '../../live/alert-properties';
import type { Groups } from '../../live/snapshot';
import { live, useLive } from '../../live/use-live';
import { ClockTime, TimeFromNow } from '../../time/times';
import {
  acknowledgeAlerts,
  type Acknowledged,
  type AcknowledgeTarget,
  describeGroups,
  unacknowledge,
  undoAcknowledgement,
} from './acknowledgements';

/** Taps this close together are ignored: an acknowledged row moves down, so a double tap would hit the next row. */
const DOUBLE_TAP_MS = 500;

interface OpenDialog extends AcknowledgeTarget {
  /**
   * The person who had acknowledged the alerts when the dialog opened, or null. Submitting replaces only that person's
   * acknowledgement, because someone else may acknowledge the alerts while the dialog is open.
   */
  readonly replaced: string | null;
}

const dialog = new SharedValue<OpenDialog | null>(null);
/** The fingerprints of alerts with an acknowledge request in flight. */
const sending = new Set<string>();
let lastTapMs = -Infinity;

// Close the dialog when the user navigates away, for example with the browser's Back button.
addEventListener('hashchange', closeDialog);

function closeDialog(): void {
  dialog.set(null);
}

/** Opens the dialog for the unacknowledged alerts among `shown`, or for all of them if all are acknowledged. */
export function openAcknowledgeDialog(shown: AcknowledgeTarget): void {
  const target = preferUnacknowledged(shown);
  if (target.alerts.length > 0) openDialog(target);
}

function openDialog(target: AcknowledgeTarget): void {
  dialog.set({ ...target, replaced: findLatestAcknowledgement(target.alerts, live.get().groups)?.by ?? null });
}

/** Returns the most recent acknowledgement of any of the alerts, or null if there is none. */
function findLatestAcknowledgement(alerts: readonly Alert[], groups: Groups): Acknowledgement | null {
  return findLatest(alerts.map((alert) => getAcknowledgement(alert, groups)));
}

/** Acknowledges the alerts right away, or opens the dialog if the user's name is unknown or no alert is active. */
export function acknowledge(shown: AcknowledgeTarget): void {
  const target = preferUnacknowledged(shown);
  const { alerts } = target;
  const isDoubleTap = performance.now() - lastTapMs < DOUBLE_TAP_MS;
  if (isDoubleTap || alerts.every(({ fingerprint }) => sending.has(fingerprint))) return;
  const { groups } = live.get();
  if (getUserName() === '' || !alerts.some((alert) => isActive(alert, groups))) openDialog(target);
  else void acknowledgeNow(target);
}

/**
 * Keeps the unacknowledged alerts among those that the user may act on. If there are none, keeps all of those, so the user
 * can edit the acknowledgement.
 */
function preferUnacknowledged({ groups: ids, alerts: shown }: AcknowledgeTarget): AcknowledgeTarget {
  const { groups, alertById } = live.get();
  // The shown alerts are out of date while live updates are paused, so look up their current versions.
  const current = shown.map((alert) => alertById.get(alert.fingerprint) ?? alert);
  const { mayActOn } = getAccess();
  const alerts = current.filter((alert) => mayActOn([alert]));
  const left = alerts.filter((alert) => getAcknowledgement(alert, groups) === null);
  return { groups: ids, alerts: left.length > 0 ? left : alerts };
}

async function acknowledgeNow(target: AcknowledgeTarget): Promise<void> {
  const name = describeTarget(target);
  const fingerprints = target.alerts.map(({ fingerprint }) => fingerprint);
  const key = `acknowledging ${fingerprints.join(' ')}`;
  lastTapMs = performance.now();
  for (const one of fingerprints) sending.add(one);
  const close = showToast(key, <Toast>Acknowledging {name} …</Toast>);
  try {
    const acknowledged = await acknowledgeAlerts(target, { by: getUserName(), replace: false });
    lastTapMs = performance.now();
    close();
    showAcknowledged(acknowledged);
  } catch (error) {
    const text = `${name === '' ? 'Not' : `${name} not`} acknowledged: ${getErrorMessage(error)}`;
    const closeFailure = showFailure(key, text, () => openDialog(target));
    if (error instanceof NoResponseError) runOnceAcknowledged(target, closeFailure);
  } finally {
    for (const one of fingerprints) sending.delete(one);
  }
}

/** Calls `then` once all of the alerts that are still firing are acknowledged. */
function runOnceAcknowledged({ alerts }: AcknowledgeTarget, then: () => void): void {
  const check = (): void => {
    const { groups, alertById } = live.get();
    const firing = alerts.flatMap(({ fingerprint }) => alertById.get(fingerprint) ?? []);
    if (firing.some((alert) => getAcknowledgement(alert, groups) === null)) return;
    unsubscribe();
    then();
  };
  const unsubscribe = live.subscribe(check);
  check();
}

/** Shows a confirmation with an Undo button, replacing the previous confirmation. */
function showAcknowledged({ groups, alerts, by }: Acknowledged): void {
  const { length: count } = alerts;
  const text = `${toPrefix(describeTarget({ groups, alerts }))}${formatCount(count, 'alert')} acknowledged as ${by}.`;
  const change = (): void => {
    close();
    // Pass `by` instead of looking it up, because the live data may not show the new acknowledgement yet.
    dialog.set({ groups, alerts, replaced: by });
  };
  const close = showToast(
    'acknowledged',
    <UndoToast
      key={text}
      text={text}
      undo={() => undoAcknowledgement({ groups, alerts }, by, live.get().alertById)}
      stillDone="Still acknowledged"
      onClose={() => close()}
    >
      <Button size="compact-sm" variant="subtle" color="gray" onClick={change}>
        Change
      </Button>
    </UndoToast>,
  );
}

function describeTarget({ groups, alerts }: AcknowledgeTarget): string {
  return describeGroups(groups, { alerts, groups: live.get().groups });
}

function toPrefix(name: string): string {
  return name === '' ? '' : `${name}: `;
}

/** Renders the acknowledge dialog if it is open. */
export function AcknowledgeDialogHost() {
  const opened = useSharedValue(dialog);
  return (
    opened && <AcknowledgeDialog key={opened.alerts.map(({ fingerprint }) => fingerprint).join(' ')} opened={opened} />
  );
}

/**
 * The label and `until` value of each duration button. Without a duration, an acknowledgement lasts until the alerts
 * resolve or the escalation policy's `acknowledge_timeout` passes.
 */
const durations = [
  ['For 1 h', '1h'],
  ['For 4 h', '4h'],
] as const;

/** Lets the user acknowledge alerts with a name, a note, and a timeout, or unacknowledge them. */
function AcknowledgeDialog({ opened }: { opened: OpenDialog }) {
  const state = useLive();
  // Drop the alerts that have resolved since the dialog opened.
  const alerts = opened.alerts.flatMap(({ fingerprint }) => state.alertById.get(fingerprint) ?? []);
  const target = { groups: opened.groups, alerts };
  const alertsName = describeTarget(target);
  const current = findLatestAcknowledgement(alerts, state.groups);
  const { length: count } = alerts;
  const groupCount = countIf(target.groups, (id) => alerts.some(({ groups }) => groups.includes(id)));
  const [name, setName] = useState(getUserName);
  const [note, setNote] = useInputState(current?.by === name ? (current.note ?? '') : '');
  const { isSending, failure, setFailure, send: sendChange } = useSending();
  // After a request that got no response, this holds the acknowledgement from before the request. If the live
  // acknowledgement then changes, the request succeeded after all, and the dialog hides the error.
  const [timedOut, setTimedOut] = useState<{ readonly before: Acknowledgement | null } | null>(null);
  const hasWorked = timedOut !== null && timedOut.before?.at !== current?.at;

  const send = (change: () => Promise<void>, failed: string): void =>
    sendChange(
      () =>
        change().catch((error: unknown) => {
          setTimedOut(error instanceof NoResponseError ? { before: current } : null);
          throw error;
        }),
      (reason, isToast) => `${isToast ? toPrefix(alertsName) : ''}${failed}: ${reason}`,
    );
  const acknowledge = (until?: string): void => {
    const by = name.trim();
    setTimedOut(null);
    if (by === '') return setFailure(NAME_MISSING);
    const body = {
      by,
      replace: opened.replaced !== null && (current === null || current.by === opened.replaced),
      ...(note.trim() !== '' && { note: note.trim() }),
      ...(until !== undefined && { until }),
    };
    send(async () => {
      const acknowledged = await acknowledgeAlerts(target, body);
      // The user may have navigated away and opened the dialog for other alerts in the meantime.
      if (dialog.get() === opened) closeDialog();
      // An edited acknowledgement needs no confirmation, because the user sees it change in place.
      if (current === null) showAcknowledged(acknowledged);
    }, 'Not acknowledged');
  };

  return (
    <Dialog
      title={`Acknowledge ${formatCount(count, 'alert')}${groupCount > 1 ? ` in ${groupCount} groups` : ''}`}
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
          onChange={setNote}
        />
        {!hasWorked && <ErrorText className={classes.error} text={failure} />}
        <div className={classes.buttons}>
          <Button variant="filled" type="submit" data-autofocus={current === null || undefined} disabled={isSending}>
            Acknowledge
          </Button>
          {durations.map(([text, until]) => (
            <Button key={until} disabled={isSending} onClick={() => acknowledge(until)}>
              {text}
            </Button>
          ))}
          {current !== null && (
            <Button
              px="xs"
              variant="subtle"
              color="gray"
              disabled={isSending}
              onClick={() =>
                send(() => unacknowledge(target, name.trim(), current.by).then(closeDialog), 'Still acknowledged')
              }
            >
              Unacknowledge
            </Button>
          )}
        </div>
        <p className="small-print">
          Unless you choose a duration, the acknowledgement lasts until the alerts resolve or their escalation policy
          times it out. Everyone who was notified gets an update.
        </p>
      </form>
    </Dialog>
  );
}

interface AcknowledgedTextProps {
  readonly acknowledgement: Acknowledgement;
  /** Set if the alert is acknowledged only in the group of this receiver, and not in its other groups. */
  readonly receiver?: string;
}

/** Renders `Acknowledged by bob, 12m ago, until 14:30: looking at it`. */
export function AcknowledgedText({ acknowledgement: { by, at, until, note }, receiver }: AcknowledgedTextProps) {
  return (
    <>
      Acknowledged by {by}
      {receiver !== undefined && ` for ${receiver} only`}, <TimeFromNow at={at} /> ago
      {until !== undefined && (
        <>
          , until <ClockTime at={until} />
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
