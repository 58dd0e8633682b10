import { Button, Modal, TextInput } from '@mantine/core';
import type { PlainMatcher } from '@tocsin/labels/matchers/api-matcher';
import { createMatcher, matchersText, matcherText, matchesLabels } from '@tocsin/labels/matchers/matcher';
import { useMemo, useState } from 'react';
import { formatAddress } from '../browser/address';
import { useReturnedFocus } from '../browser/use-returned-focus';
import { userName } from '../browser/user-name.client';
import dialog from '../components/dialog.module.css';
import { showFailure } from '../components/note';
import { useIsShown } from '../components/use-is-shown';
import { UserNameField } from '../components/user-name-field';
import { plural } from '../components/wording';
import { useLive } from '../live/use-live';
import { useNow } from '../time/times';
import classes from './silence-dialog.module.css';
import type { SilenceProposal } from './silence-proposal';
import { type QuickSilence, silenceNow } from './silences.client';

const HOUR_MS = 3_600_000;
const durations = [
  ['1 h', { ms: HOUR_MS }],
  ['4 h', { ms: 4 * HOUR_MS }],
  ['Until resolved', 'until resolved'],
] as const satisfies readonly (readonly [string, QuickSilence['lasts']])[];

export interface CreatedSilence {
  readonly id: string;
  /** `DiskFull: 3 alerts silenced for 1 h`. */
  readonly text: string;
}

interface Props {
  readonly request: SilenceProposal;
  readonly onClose: () => void;
  readonly onCreated: (silence: CreatedSilence) => void;
}

/** Creates a silence with one more click. `More options` opens the complete form. */
export function SilenceDialog({ request, onClose, onCreated }: Props) {
  const { matchers, selected: preselected, ignored = [] } = request;
  const [selected, setSelected] = useState(preselected);
  const [createdBy, setCreatedBy] = useState(userName);
  const [comment, setComment] = useState('');
  const [error, setError] = useState('');
  const [isSending, setSending] = useState(false);
  const isShown = useIsShown();
  const nowMs = useNow();
  const count = useMatchCount(selected);
  useReturnedFocus();

  const create = async (duration: string, lasts: QuickSilence['lasts']): Promise<void> => {
    if (createdBy.trim() === '') return setError('Enter your name, so that others know whom to ask.');
    setSending(true);
    setError('');
    try {
      const author = createdBy.trim();
      const id = await silenceNow({ matchers: selected, lasts, createdBy: author, comment: comment.trim(), nowMs });
      const period = lasts === 'until resolved' ? 'until resolved' : `for ${duration}`;
      const alertname = selected.find(({ name, op }) => name === 'alertname' && op === '=')?.value;
      const name = alertname === undefined ? '' : `${alertname}: `;
      onCreated({ id, text: `${name}${count} ${plural(count, 'alert')} silenced ${period}` });
    } catch (failure) {
      const text = `Not silenced: ${failure instanceof Error ? failure.message : String(failure)}`;
      if (!isShown.current) return void showFailure(text, text);
      setError(text);
      setSending(false);
    }
  };
  const toggle = (matcher: PlainMatcher): void =>
    setSelected(selected.includes(matcher) ? selected.filter((other) => other !== matcher) : [...selected, matcher]);

  return (
    <Modal
      opened
      // A failure would not be seen.
      onClose={() => isSending || onClose()}
      title={`Silence ${count} ${plural(count, 'alert')}`}
      size="29rem"
    >
      <div className={classes.matchers} role="group" aria-label="Matchers">
        {matchers.map((matcher) => (
          <button
            key={matcherText(matcher)}
            type="button"
            aria-pressed={selected.includes(matcher)}
            onClick={() => toggle(matcher)}
          >
            {matcherText(matcher)}
          </button>
        ))}
      </div>
      {ignored.length > 0 && (
        <p className={classes.note}>
          Silences match labels only. This one ignores {ignored.join(', ')}, so it also silences alerts that your filter
          hides.
        </p>
      )}
      <UserNameField value={createdBy} onChange={setCreatedBy} />
      <TextInput
        label="Comment (optional)"
        value={comment}
        mt="xs"
        onChange={(event) => setComment(event.currentTarget.value)}
      />
      {error !== '' && (
        <p className={dialog.error} role="alert">
          {error}
        </p>
      )}
      <div className={dialog.buttons}>
        {durations.map(([name, lasts], at) => (
          <Button
            key={name}
            size="sm"
            data-autofocus={at === 0 || undefined}
            disabled={isSending || selected.length === 0 || (lasts === 'until resolved' && count === 0)}
            onClick={() => void create(name, lasts)}
          >
            {name}
          </Button>
        ))}
        <Button
          size="sm"
          variant="subtle"
          color="gray"
          component="a"
          href={formatAddress(['silences', 'new'], formParams(selected, comment, createdBy.trim()))}
        >
          More options
        </Button>
      </div>
    </Modal>
  );
}

function formParams(matchers: readonly PlainMatcher[], comment: string, author: string) {
  return [
    ['filter', matchers.length === 0 ? '' : matchersText(matchers)],
    ['comment', comment],
    ['author', author],
  ] as const;
}

/** Number of firing alerts that have the selected labels. */
function useMatchCount(selected: readonly PlainMatcher[]): number {
  const { alerts } = useLive();
  return useMemo(() => {
    if (selected.length === 0) return 0;
    const created = selected.map(({ name, op, value }) => createMatcher(name, op, value));
    const matchers = created.flatMap((one) => (one.ok ? [one.matcher] : []));
    return alerts.filter(({ labels }) => matchesLabels(matchers, labels)).length;
  }, [alerts, selected]);
}
