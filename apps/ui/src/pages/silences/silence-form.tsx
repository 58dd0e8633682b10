import { Button, Textarea, TextInput } from '@mantine/core';
import { isUntilResolved } from '@tocsin/api/silences';
import { type FormEvent, useDeferredValue, useMemo, useState } from 'react';
import { formatAddress } from '../../browser/address';
import { readStored, rememberUserName, writeStored } from '../../browser/local-storage.client';
import { navigate } from '../../browser/use-address';
import { CopyTextButton } from '../../components/copy-text-button';
import { useSending } from '../../components/dialog';
import { LabelList } from '../../components/label-list';
import { usePageTitle } from '../../components/page-layout';
import { plural } from '../../components/texts';
import { loadRegexEngine } from '../../filter/regex-engine.client';
import { useLive } from '../../live/use-live';
import { saveSilence } from '../../silencing/silences.client';
import { ClockTime, useNow } from '../../time/times';
import { type Preview, previewSilence, listSilenceWarnings } from './preview';
import {
  findConcurrentChange,
  checkRows,
  type Draft,
  getDraftEndMs,
  toLinkParams,
  restoreDraft,
  toPostableSilence,
  type StoredDraft,
} from './silence-draft';
import { DurationInput, MatcherFields } from './silence-fields';
import classes from './silence-form.module.css';

// Load RE2 up front, because the form validates regexes as the user types.
await loadRegexEngine();

/**
 * Renders the form that creates or edits a silence. `createDraft` returns the initial field values, which are replaced
 * by any unsaved input that this browser has stored for the same URL.
 */
export function SilenceForm({ createDraft }: { createDraft: () => Draft }) {
  const [address] = useState(() => location.hash);
  const key = `tocsin.draft ${address}`;
  const [initial, setInitial] = useState(createDraft);
  const [restored] = useState(() => restoreDraft(readStored<StoredDraft>(key), initial, Date.now()));
  const [draft, setDraft] = useState<Draft>(restored ?? initial);
  const { isSending, failure, send } = useSending();
  const [isSubmitted, setSubmitted] = useState(false);
  const nowMs = useNow(10_000);
  const { alerts, groups, silences, isLoaded } = useLive();
  const changed = isSending ? null : findConcurrentChange(draft, silences);

  const checked = useMemo(() => checkRows(draft.rows), [draft.rows]);
  const matchers = useDeferredValue(checked.ok ? checked.matchers : null);
  const preview = useMemo(
    () => (isLoaded && matchers ? previewSilence(matchers, alerts, groups) : null),
    [isLoaded, matchers, alerts, groups],
  );
  const endMs = getDraftEndMs(draft, nowMs);
  const warnings =
    preview && matchers
      ? listSilenceWarnings(preview, matchers, alerts, endMs && endMs - (draft.startsAt ?? nowMs))
      : [];

  const change = (changes: Partial<Draft>): void => {
    const next = { ...draft, ...changes };
    setDraft(next);
    writeStored(key, { draft: next, atMs: Date.now() } satisfies StoredDraft);
  };
  const startOver = (from: Draft): void => {
    writeStored(key, null);
    setInitial(from);
    setDraft(from);
  };
  const title = draft.id === null ? 'New silence' : 'Edit silence';
  usePageTitle(title);

  const errors = {
    createdBy: draft.createdBy.trim() === '' ? 'Creator is required.' : null,
    end: endMs === null ? 'Expected a duration such as 2h or 1d.' : endMs <= nowMs ? 'End is in the past.' : null,
  };
  const submit = async (event: FormEvent): Promise<void> => {
    event.preventDefault();
    setSubmitted(true);
    if (!checked.ok || Object.values(errors).some((text) => text !== null)) return;
    const save = async (): Promise<void> => {
      const id = await saveSilence(toPostableSilence(draft, nowMs));
      // Remember the name only for a new silence, because someone else may have created the one being edited.
      if (draft.id === null) rememberUserName(draft.createdBy.trim());
      writeStored(key, null);
      // Replace the history entry so that Back doesn't reopen the form, unless the user has already left it.
      if (location.hash === address) navigate(['silences', id], [], { replace: true });
    };
    await send(save, (reason, isToast) => (isToast ? `Silence not saved: ${reason}` : reason));
  };

  return (
    // The browser's own validation rejects incomplete times.
    <form className={classes.form} onSubmit={(event) => void submit(event)}>
      <div className={classes.fields}>
        <h1>{title}</h1>
        {restored !== null && draft !== initial && (
          <p className="dimmed">
            Your unsaved changes were restored.{' '}
            <Button size="compact-xs" variant="default" onClick={() => startOver(initial)}>
              Discard
            </Button>
          </p>
        )}
        <MatcherFields
          rows={draft.rows}
          errors={isSubmitted && !checked.ok ? checked.errors : []}
          onChange={(rows) => change({ rows })}
        />
        <DurationInput draft={draft} nowMs={nowMs} error={errors.end} onChange={change} />
        <TextInput
          label="Creator"
          value={draft.createdBy}
          error={isSubmitted && errors.createdBy}
          autoComplete="username"
          onChange={(event) => change({ createdBy: event.currentTarget.value })}
        />
        <Textarea
          label="Comment (optional)"
          placeholder="Disk is being replaced, https://tickets.example.org/OPS-123"
          minRows={2}
          autosize
          value={draft.comment}
          onChange={(event) => change({ comment: event.currentTarget.value })}
        />
        {failure !== '' && (
          <p className={classes.error} role="alert">
            <strong>Not saved:</strong> {failure.replace(/[.!]?$/, '.')} Your input is kept.
          </p>
        )}
        {changed !== null && (
          <p className="dimmed" role="alert">
            {changed.changedBy ?? 'Someone'} changed this silence at <ClockTime ms={Date.parse(changed.updatedAt)} />.{' '}
            <Button size="compact-xs" variant="default" onClick={() => startOver(createDraft())}>
              Load their version
            </Button>
          </p>
        )}
        <div className={classes.buttons}>
          <Button type="submit" loading={isSending}>
            {draft.id === null ? 'Create silence' : changed === null ? 'Save' : 'Overwrite their version'}
          </Button>
          <CopyTextButton
            size="sm"
            variant="subtle"
            text={new URL(formatAddress(['silences', 'new'], toLinkParams(draft)), location.href).href}
          >
            Copy link to this form
          </CopyTextButton>
        </div>
      </div>
      <section className={classes.preview} aria-label="Affected alerts">
        <AffectedAlerts preview={preview} warnings={warnings} isUntilResolved={isUntilResolved(draft)} />
      </section>
    </form>
  );
}

const MAX_ALERTS = 8;

interface AffectedAlertsProps {
  /** Null while the matchers are incomplete. */
  readonly preview: Preview | null;
  readonly warnings: readonly string[];
  readonly isUntilResolved: boolean;
}

function AffectedAlerts({ preview, warnings, isUntilResolved }: AffectedAlertsProps) {
  if (preview === null) {
    return (
      <>
        <h2>Affected alerts</h2>
        <p className="dimmed">Enter matchers to see which alerts they affect.</p>
      </>
    );
  }
  const { alerts, silencedReceivers, affectedReceivers } = preview;
  return (
    <>
      <h2 aria-live="polite">
        {alerts.length === 0
          ? 'No firing alerts affected'
          : `Silences ${alerts.length} firing ${plural(alerts.length, 'alert')}`}
      </h2>
      {warnings.map((warning) => (
        <p key={warning} className={classes.warning}>
          {warning}
        </p>
      ))}
      {alerts.length === 0 &&
        (isUntilResolved ? (
          <p className={classes.warning}>No firing alert matches, so this silence would expire immediately.</p>
        ) : (
          <p className="dimmed">New alerts that match will be silenced.</p>
        ))}
      {silencedReceivers.length > 0 && (
        <p>
          <strong>{silencedReceivers.join(', ')}</strong> {silencedReceivers.length === 1 ? 'gets' : 'get'} no
          notifications for any currently firing alert.
        </p>
      )}
      {affectedReceivers.length > 0 && (
        <p className="dimmed">
          {affectedReceivers.join(', ')} still {affectedReceivers.length === 1 ? 'gets' : 'get'} notifications for other
          alerts.
        </p>
      )}
      <ul>
        {alerts.slice(0, MAX_ALERTS).map(({ fingerprint, labels }) => (
          <li key={fingerprint}>
            <strong>{labels['alertname']}</strong> <LabelList labels={labels} without={['alertname']} />
          </li>
        ))}
      </ul>
      {alerts.length > MAX_ALERTS && <p className="dimmed">and {alerts.length - MAX_ALERTS} more</p>}
    </>
  );
}
