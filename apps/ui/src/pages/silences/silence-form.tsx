import { Button, Textarea, TextInput } from '@mantine/core';
import { isUntilResolved } from '@tocsin/api/silences';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import { type FormEvent, type ReactNode, useDeferredValue, useMemo, useState } from 'react';
import { useAccess } from '../../access/use-access';
import { formatAddress } from '../../browser/address';
import { readStored, rememberUserName, writeStored } from '../../browser/local-storage';
import { navigate } from '../../browser/use-address';
import { Card } from '../../components/card';
import { CopyTextButton } from '../../components/copy-text-button';
import { useSending } from '../../components/dialog';
import { LinkButton } from '../../components/link-button';
import { usePageTitle } from '../../components/page-layout';
import { Screen } from '../../components/screen';
import { ErrorText } from '../../components/states';
import { Note } from '../../components/tones';
import { loadRegexEngine } from '../../features/filter/regex-engine';
import { useLive } from '../../live/use-live';
import { saveSilence } from '../../features/silences/silences';
import { ClockTime, useNow } from '../../time/times';
import { planSeries, toPostableSeries } from './plan-series';
import { previewSilence, listSilenceWarnings } from './preview';
import { PreviewPanel } from './preview-panel';
import { RepeatChoice, RepeatFields } from './repeat-fields';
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
  const { person } = useAccess();
  const nowMs = useNow(10_000);
  const { alerts, groups, silences, isLoaded } = useLive();
  const changed = isSending ? null : findConcurrentChange(draft, silences);

  const checked = useMemo(() => checkRows(draft.rows), [draft.rows]);
  const matchers = useDeferredValue(checked.ok ? checked.matchers : null);
  const preview = useMemo(
    () => (isLoaded && matchers ? previewSilence(matchers, alerts, groups) : null),
    [isLoaded, matchers, alerts, groups],
  );
  const { id: editedId, repeat, pending } = draft;
  const series = useMemo(
    () => (repeat ? planSeries(repeat, { id: editedId, pending }, nowMs) : null),
    [repeat, editedId, pending, nowMs],
  );
  const endMs = getDraftEndMs(draft, nowMs);
  const durationMs = repeat || endMs === null ? null : endMs - (draft.startsAt ?? nowMs);
  const warnings = preview && matchers ? listSilenceWarnings(preview, matchers, alerts, durationMs) : [];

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
  const title = draft.id === null ? 'New silence' : pending ? 'Edit recurring silence' : 'Edit silence';
  usePageTitle(title);

  const errors = {
    createdBy: person === null && draft.createdBy.trim() === '' ? 'Creator is required.' : null,
    end: endMs === null ? 'Expected a duration such as 2h or 1d.' : endMs <= nowMs ? 'End is in the past.' : null,
  };
  const timeError = series === null ? errors.end : series.ok ? null : series.error;
  // The button stays in sight while a field with an error may not, so the first problem is repeated beside it.
  const problem = checked.ok ? (timeError ?? errors.createdBy) : 'A matcher is incomplete or invalid.';
  const submit = (event: FormEvent): void => {
    event.preventDefault();
    setSubmitted(true);
    if (problem !== null) return;
    const save = async (): Promise<void> => {
      const silence = series?.ok ? toPostableSeries(draft, series) : toPostableSilence(draft, nowMs);
      const id = await saveSilence(silence, draft);
      // Remember the name only for a new silence, because someone else may have created the one being edited.
      if (draft.id === null) rememberUserName(draft.createdBy.trim());
      writeStored(key, null);
      // Replace the history entry so that Back doesn't reopen the form, unless the user has already left it.
      if (location.hash === address) navigate(['silences', id], [], { replace: true });
    };
    send(save, (reason, isToast) => (isToast ? `Silence not saved: ${reason}` : reason));
  };

  const panel = (
    <PreviewPanel
      filter={matchers && formatMatchers(matchers)}
      preview={preview}
      warnings={warnings}
      isUntilResolved={isUntilResolved(draft)}
      series={series}
      nowMs={nowMs}
    />
  );
  const link = new URL(formatAddress(['silences', 'new'], toLinkParams(draft)), location.href).href;
  const copyButton = (
    <CopyTextButton size="sm" variant="subtle" text={link}>
      Copy link to this form
    </CopyTextButton>
  );
  const createText = repeat ? 'Create recurring silence' : 'Create silence';
  // An active silence would end if it became the first occurrence of a series.
  const mayRepeat = initial.id === null || initial.repeat !== undefined || (initial.startsAt ?? 0) > nowMs;
  return (
    <Screen title={title} actions={copyButton} panel={panel}>
      {restored !== null && draft !== initial && (
        <Note tone="plain">
          Your unsaved changes were restored.{' '}
          <Button size="compact-xs" onClick={() => startOver(initial)}>
            Discard
          </Button>
        </Note>
      )}
      <Card>
        {/* The browser's own validation rejects incomplete times. */}
        <form onSubmit={submit}>
          <FormSection title="What" hint="An alert must match all matchers.">
            <MatcherFields
              rows={draft.rows}
              errors={isSubmitted && !checked.ok ? checked.errors : []}
              onChange={(rows) => change({ rows })}
            />
          </FormSection>
          <FormSection title="When" hint={mayRepeat ? 'Once, or on a schedule.' : ''}>
            {mayRepeat && (
              <RepeatChoice
                repeat={repeat}
                offersNever={draft.pending === undefined}
                onChange={(next) => change({ repeat: next })}
              />
            )}
            {repeat ? (
              <RepeatFields repeat={repeat} onChange={(changes) => change({ repeat: { ...repeat, ...changes } })} />
            ) : (
              <DurationInput draft={draft} nowMs={nowMs} error={errors.end} onChange={change} />
            )}
            {series?.ok === false && <ErrorText className={classes.error} text={series.error} />}
          </FormSection>
          <FormSection title="Why" hint="Shown on every alert that it silences.">
            <Textarea
              label="Comment (optional)"
              placeholder="Disk is being replaced, https://tickets.example.org/OPS-123"
              autosize
              value={draft.comment}
              onChange={(event) => change({ comment: event.currentTarget.value })}
            />
            {person === null && (
              <TextInput
                label="Creator"
                value={draft.createdBy}
                error={isSubmitted && errors.createdBy}
                autoComplete="username"
                onChange={(event) => change({ createdBy: event.currentTarget.value })}
              />
            )}
          </FormSection>
          <div className={classes.submit}>
            {isSubmitted && problem !== null && <p className={classes.error}>Not saved. {problem}</p>}
            {failure !== '' && (
              <p className={classes.error} role="alert">
                <strong>Not saved:</strong> {failure.replace(/[.!]?$/, '.')} Your input is kept.
              </p>
            )}
            {changed !== null && (
              <p className="dimmed" role="alert">
                {changed.changedBy ?? 'Someone'} changed this silence at <ClockTime at={changed.updatedAt} />.{' '}
                <Button size="compact-xs" onClick={() => startOver(createDraft())}>
                  Load their version
                </Button>
              </p>
            )}
            <LinkButton href={formatAddress(['silences'])} onClick={() => writeStored(key, null)}>
              Cancel
            </LinkButton>
            <Button variant="filled" type="submit" loading={isSending}>
              {draft.id === null ? createText : changed === null ? 'Save' : 'Overwrite their version'}
            </Button>
          </div>
        </form>
      </Card>
    </Screen>
  );
}

function FormSection({ title, hint, children }: { title: string; hint: string; children: ReactNode }) {
  return (
    <section className={classes.section}>
      <div className={classes.heading}>
        <h2>{title}</h2>
        <small>{hint}</small>
      </div>
      <div className={classes.fields}>{children}</div>
    </section>
  );
}
