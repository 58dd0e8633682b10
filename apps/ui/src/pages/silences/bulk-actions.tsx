import { Button } from '@mantine/core';
import { useQueryClient } from '@tanstack/react-query';
import type { Silence } from '@tocsin/api/silences';
import { formatCount } from '@tocsin/common/format-count';
import { HOUR_MS } from '@tocsin/common/time/units';
import { useState } from 'react';
import { expireSilence, extendSilence, type UpdateResult, updateSilences } from '../../features/silences/silences';
import { formatSilenceMatchers } from './silence-draft';
import classes from './silence-list.module.css';

const extensions = [
  ['1h', HOUR_MS],
  ['4h', 4 * HOUR_MS],
  ['1d', 24 * HOUR_MS],
] as const;

interface BulkActionsProps {
  readonly selected: readonly Silence[];
  readonly all: readonly Silence[];
  readonly onSelect: (silences: readonly Silence[]) => void;
  readonly onClose: () => void;
}

/** Extends or expires the selected silences, and shows the result. */
export function BulkActions({ selected, all, onSelect, onClose }: BulkActionsProps) {
  const [isConfirming, setConfirming] = useState(false);
  const [isBusy, setBusy] = useState(false);
  const [result, setResult] = useState<UpdateResult | null>(null);
  const queryClient = useQueryClient();
  const update = async (action: (silence: Silence) => Promise<void>): Promise<void> => {
    setBusy(true);
    setConfirming(false);
    const next = await updateSilences(selected, action);
    setBusy(false);
    setResult(next);
    // Silences that could not be updated stay selected for another attempt.
    onSelect(next.failures.map(({ silence }) => silence));
    await queryClient.invalidateQueries({ queryKey: ['silences'] });
  };
  return (
    <div className={classes.bulkActions} role="region" aria-label="Selected silences">
      {result !== null && (
        <p role="status">
          {formatCount(result.updated, 'silence')} updated.
          {result.failures.map(({ silence, message }) => (
            <span key={silence.id} className={classes.failure}>
              {formatSilenceMatchers(silence)}: {message}
            </span>
          ))}
        </p>
      )}
      <strong>{selected.length} selected</strong>
      {selected.length < all.length && (
        <Button size="compact-xs" variant="subtle" onClick={() => onSelect(all)}>
          Select all {all.length}
        </Button>
      )}
      {selected.length > 0 && (
        <>
          {extensions.map(([text, ms]) => (
            <Button
              key={text}
              size="compact-xs"
              disabled={isBusy}
              onClick={() => void update((silence) => extendSilence(silence, ms))}
            >
              Extend {text}
            </Button>
          ))}
          {!isConfirming && (
            <Button size="compact-xs" disabled={isBusy} onClick={() => setConfirming(true)}>
              Expire …
            </Button>
          )}
          {isConfirming && (
            <Button variant="filled" size="compact-xs" color="red" autoFocus onClick={() => void update(expireSilence)}>
              Expire {formatCount(selected.length, 'silence')}
            </Button>
          )}
        </>
      )}
      <Button size="compact-xs" variant="subtle" color="gray" onClick={onClose}>
        Close
      </Button>
    </div>
  );
}
