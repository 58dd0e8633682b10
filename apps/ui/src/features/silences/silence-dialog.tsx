import { Button, TextInput } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import type { Alert } from '@tocsin/api/live-events';
import { isUntilResolved } from '@tocsin/api/silences';
import { formatCount } from '@tocsin/common/format-count';
import { HOUR_MS } from '@tocsin/common/time/units';
import type { PlainMatcher } from '@tocsin/labels/matchers/api-matcher';
import { createMatcher, formatMatchers, formatMatcher, matchesLabels } from '@tocsin/labels/matchers/matcher';
import { useMemo, useState } from 'react';
import { getAccess } from '../../access/use-access';
import { formatAddress } from '../../browser/address';
import { getUserName, useSettings } from '../../browser/local-storage';
import { Dialog, NAME_MISSING, UserNameField, useSending } from '../../components/dialog';
import classes from '../../components/dialog.module.css';
import { ErrorText } from '../../components/states';
import { showToast, UndoToast } from '../../components/toast';
import { useLive } from '../../live/use-live';
import { findNextClockTimeMs, type Zone } from '../../time/format-time';
import { ClockTime, useNow } from '../../time/times';
import { limitProposal, type SilenceProposal } from './silence-proposal';
import { expireSilence, type QuickSilence, silenceNow } from './silences';

const MORNING = '09:00';

/** Returns the duration buttons, each as its label, its duration, and the wording for the confirmation. */
function durationsAt(nowMs: number, zone: Zone): (readonly [string, QuickSilence['lasts'], string])[] {
  return [
    ['1 h', { ms: HOUR_MS }, 'for 1 h'],
    ['4 h', { ms: 4 * HOUR_MS }, 'for 4 h'],
    [`Until ${MORNING}`, { ms: findNextClockTimeMs(MORNING, nowMs, zone) - nowMs }, `until ${MORNING}`],
    ['Until resolved', 'until resolved', 'until resolved'],
  ];
}

/** Renders the quick silence dialog, where choosing a duration creates the silence. **More options** opens the form. */
export function SilenceDialog({ request, onClose }: { request: SilenceProposal; onClose: () => void }) {
  const [{ matchers, selected: preselected, ignored = [] }] = useState(() =>
    limitProposal(request, getAccess().me?.only ?? null),
  );
  const [selected, setSelected] = useState(preselected);
  const [createdBy, setCreatedBy] = useState(getUserName);
  const [comment, setComment] = useInputState('');
  const { isSending, failure, setFailure, send } = useSending();
  const nowMs = useNow();
  const durations = durationsAt(nowMs, useSettings().zone);
  const matching = useMatching(selected);
  const count = matching.length;
  const isSilenced = matching.every(({ silencedBy }) => silencedBy !== undefined);

  const create = (period: string, lasts: QuickSilence['lasts']): void => {
    const author = createdBy.trim();
    if (author === '') return setFailure(NAME_MISSING);
    const silence = async (): Promise<void> => {
      const id = await silenceNow({
        matchers: selected,
        lasts,
        choice: period,
        createdBy: author,
        comment: comment.trim(),
        nowMs,
      });
      const alertname = selected.find(({ name, op }) => name === 'alertname' && op === '=')?.value;
      const name = alertname === undefined ? '' : `${alertname}: `;
      onClose();
      showCreated(id, `${name}${formatCount(count, 'alert')} silenced ${period}.`);
    };
    send(silence, (reason) => `Not silenced: ${reason}`);
  };
  const toggle = (matcher: PlainMatcher): void =>
    setSelected(selected.includes(matcher) ? selected.filter((other) => other !== matcher) : [...selected, matcher]);

  return (
    <Dialog title={`Silence ${formatCount(count, 'alert')}`} isSending={isSending} onClose={onClose}>
      <div className={classes.matchers} role="group" aria-label="Matchers">
        {matchers.map((matcher) => (
          <button
            key={formatMatcher(matcher)}
            type="button"
            aria-pressed={selected.includes(matcher)}
            onClick={() => toggle(matcher)}
          >
            {formatMatcher(matcher)}
          </button>
        ))}
      </div>
      {matchers.length === 0 && (
        <p className={classes.note}>These alerts have no label in common. Silence each one separately.</p>
      )}
      {isSilenced && !isSending && <Silences ids={matching[0]?.silencedBy} />}
      {ignored.length > 0 && (
        <p className={classes.note}>
          Silences match labels only. This one ignores {ignored.join(', ')}, so it also silences alerts that your filter
          hides.
        </p>
      )}
      <UserNameField value={createdBy} onChange={setCreatedBy} />
      <TextInput label="Comment (optional)" value={comment} mt="xs" onChange={setComment} />
      <ErrorText className={classes.error} text={failure} />
      <div className={classes.buttons}>
        {durations.map(([name, lasts, period], at) => (
          <Button
            variant="filled"
            key={name}
            data-autofocus={at === 0 || undefined}
            disabled={isSending || selected.length === 0 || (lasts === 'until resolved' && count === 0)}
            onClick={() => create(period, lasts)}
          >
            {name}
          </Button>
        ))}
        <Button
          variant="subtle"
          color="gray"
          component="a"
          href={formatAddress(['silences', 'new'], formParams(selected, comment, createdBy.trim()))}
        >
          More options
        </Button>
      </div>
    </Dialog>
  );
}

/** Describes the silence that expires last among `ids`: `Silenced until 09:00 by dave: moving the warehouse`. */
export function Silences({ ids = [] }: { ids: readonly string[] | undefined }) {
  const { silences } = useLive();
  const [last] = ids.flatMap((id) => silences.get(id) ?? []).sort((a, b) => b.endsAt.localeCompare(a.endsAt));
  if (last === undefined) return null;
  return (
    <p className={classes.silenced}>
      <a href={formatAddress(['silences', last.id])}>Silenced</a> until{' '}
      {isUntilResolved(last) ? 'resolved' : <ClockTime at={last.endsAt} />}
      {last.createdBy && ` by ${last.createdBy}`}
      {last.comment && `: ${last.comment.slice(0, 200)}`}
    </p>
  );
}

/** Confirms a silence that was created just now, and offers to undo it. */
function showCreated(id: string, text: string): void {
  const close = showToast(
    'silenced',
    <UndoToast
      key={id}
      text={text}
      undo={() => expireSilence({ id })}
      stillDone="Still silenced"
      onClose={() => close()}
    >
      <Button size="compact-sm" variant="subtle" color="gray" component="a" href={formatAddress(['silences', id])}>
        Show
      </Button>
    </UndoToast>,
  );
}

function formParams(matchers: readonly PlainMatcher[], comment: string, author: string) {
  return [
    ['filter', matchers.length === 0 ? '' : formatMatchers(matchers)],
    ['comment', comment],
    ['author', author],
  ] as const;
}

/** Returns the firing alerts that the selected matchers match. */
function useMatching(selected: readonly PlainMatcher[]): readonly Alert[] {
  const { alerts } = useLive();
  return useMemo(() => {
    if (selected.length === 0) return [];
    const created = selected.map(({ name, op, value }) => createMatcher(name, op, value, 'silence'));
    const matchers = created.flatMap((one) => (one.ok ? [one.matcher] : []));
    return alerts.filter(({ labels }) => matchesLabels(matchers, labels));
  }, [alerts, selected]);
}
