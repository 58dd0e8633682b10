import { Button } from '@mantine/core';
import type { Acknowledgement } from '@tocsin/api/acknowledgements';
import type { Alert } from '@tocsin/api/live-events';
import { errorText, NoAnswerError } from '../api/request.client';
import { userName } from '../browser/local-storage.client';
import { SharedValue } from '../browser/shared-value';
import { Note, showFailure, showNote, UndoNote } from '../components/note';
import { plural } from '../components/texts';
import { acknowledgementOf, isActive, latestOf } from '../live/alert-properties';
import type { LiveState } from '../live/live.store';
import { live, useLive } from '../live/use-live';
import { AcknowledgeDialog } from './acknowledge-dialog';
import {
  acknowledgeAlerts,
  type Acknowledged,
  type AcknowledgeTarget,
  nameOf,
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
addEventListener('hashchange', () => dialog.set(null));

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
    if (error instanceof NoAnswerError) onceTaken(target, closeFailure);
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
      text={`${text} Everybody who was notified gets a message.`}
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
  const current = useLive();
  if (opened === null) return null;
  const { groups, replaced } = opened;
  // Without those that have resolved.
  const alerts = opened.alerts.flatMap(({ fingerprint }) => current.alertById.get(fingerprint) ?? []);
  const acknowledgement = currentOf(alerts, current);
  return (
    <AcknowledgeDialog
      key={opened.alerts.map(({ fingerprint }) => fingerprint).join(' ')}
      target={{ groups, alerts }}
      name={nameOfTarget({ groups, alerts })}
      current={acknowledgement}
      replaces={replaced !== null && (acknowledgement === null || acknowledgement.by === replaced)}
      onClose={() => dialog.set(null)}
      onAcknowledged={(acknowledged) => {
        // After "back", the dialog of other alerts may be open.
        if (dialog.get() === opened) dialog.set(null);
        // Somebody who changes an acknowledgement sees that in its place.
        if (acknowledgement === null) showAcknowledged(acknowledged);
      }}
    />
  );
}
