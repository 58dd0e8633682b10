import { ActionIcon, Autocomplete, Button, NativeSelect, TagsInput, TextInput } from '@mantine/core';
import { isUntilResolved, MAX_UNTIL_RESOLVED_MS, UNTIL_RESOLVED } from '@tocsin/api/silences';
import { descending } from '@tocsin/common/order';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { useMemo } from 'react';
import { CloseIcon } from '../../components/icons';
import { ErrorText } from '../../components/states';
import { toOptions } from '../../components/texts';
import type { LabelIndex } from '../../features/filter/facets';
import { useLabelIndex } from '../../features/filter/filter-bar';
import { useLive } from '../../live/use-live';
import { formatShortDuration } from '../../time/format-time';
import { TimeInput } from '../../components/time-field';
import {
  type Condition,
  conditions,
  type Draft,
  getDraftEndMs,
  EMPTY_ROW,
  hasValueList,
  type MatcherRow,
  withCondition,
  withoutUntilResolved,
} from './silence-draft';
import classes from './silence-form.module.css';

interface MatcherFieldsProps {
  readonly rows: readonly MatcherRow[];
  /** One entry per row, which is null if the row is valid. */
  readonly errors: readonly (string | null)[];
  readonly onChange: (rows: readonly MatcherRow[]) => void;
}

const MAX_OPTIONS = 50;

/** Renders the matcher inputs, which suggest label names and values from the firing alerts. */
export function MatcherFields({ rows, errors, onChange }: MatcherFieldsProps) {
  const index = useLabelIndex(useLive());
  const names = useMemo(() => [...index.keys()].filter((name) => !name.startsWith('@')).sort(), [index]);
  return (
    <fieldset className={classes.fieldset}>
      <legend>Matchers</legend>
      {rows.map((row, at) => (
        <MatcherRowFields
          key={at}
          row={row}
          names={names}
          index={index}
          error={errors[at] ?? null}
          onChange={(next) => onChange(rows.with(at, next))}
          onRemove={rows.length === 1 ? null : () => onChange(rows.toSpliced(at, 1))}
        />
      ))}
      <Button variant="subtle" size="compact-sm" onClick={() => onChange([...rows, EMPTY_ROW])}>
        Add matcher
      </Button>
    </fieldset>
  );
}

interface RowProps {
  readonly row: MatcherRow;
  readonly names: string[];
  readonly index: LabelIndex;
  readonly error: string | null;
  readonly onChange: (row: MatcherRow) => void;
  /** Null if this is the only row, which can't be removed. */
  readonly onRemove: (() => void) | null;
}

function MatcherRowFields({ row, names, index, error, onChange, onRemove }: RowProps) {
  const { name, condition, values } = row;
  const suggestions = useMemo(() => {
    const byFrequency = [...(index.get(name) ?? [])].sort(descending(([, count]) => count));
    return byFrequency.map(([value]) => value).filter((value) => value !== '');
  }, [index, name]);
  return (
    <div className={classes.matcher}>
      <Autocomplete
        aria-label="Label"
        placeholder="label"
        data={names}
        limit={MAX_OPTIONS}
        value={name}
        error={error}
        onChange={(text) => onChange({ ...row, name: text })}
      />
      <NativeSelect
        aria-label="Operator"
        value={condition}
        data={toOptions(conditions)}
        onChange={(event) => onChange(withCondition(row, event.currentTarget.value as Condition))}
      />
      {hasValueList(condition) ? (
        <TagsInput
          aria-label="Values"
          placeholder={values.length === 0 ? 'values' : ''}
          data={suggestions}
          limit={MAX_OPTIONS}
          value={[...values]}
          splitChars={[]}
          acceptValueOnBlur
          onChange={(next) => onChange({ ...row, values: next })}
        />
      ) : (
        <Autocomplete
          aria-label="Value"
          placeholder="value"
          data={condition.startsWith('matches') ? [] : suggestions}
          limit={MAX_OPTIONS}
          value={values[0] ?? ''}
          onChange={(text) => onChange({ ...row, values: [text] })}
        />
      )}
      {onRemove !== null && (
        <ActionIcon size="lg" aria-label={name === '' ? 'Remove matcher' : `Remove matcher ${name}`} onClick={onRemove}>
          <CloseIcon />
        </ActionIcon>
      )}
    </div>
  );
}

const presets = ['30m', '1h', '2h', '4h', '8h', '1d', '3d', '1w'];

interface DurationInputProps {
  readonly draft: Draft;
  readonly nowMs: number;
  readonly error: string | null;
  readonly onChange: (changes: Partial<Draft>) => void;
}

/**
 * Renders the inputs for a silence's duration, start, and end, and keeps them in sync. For a silence that lasts until
 * its alerts resolve, the end is an upper limit.
 */
export function DurationInput({ draft, nowMs, error, onChange }: DurationInputProps) {
  const { end, startsAt } = draft;
  const isOpenEnded = isUntilResolved(draft);
  const isChosen = (text: string): boolean => !isOpenEnded && end.kind === 'after' && end.text === text;
  const choose = (text: string): void =>
    onChange({ end: { kind: 'after', text }, annotations: withoutUntilResolved(draft.annotations) });
  const endMs = getDraftEndMs(draft, nowMs);
  const duration =
    endMs === null ? '' : formatShortDuration(endMs - Math.max(startsAt ?? nowMs, nowMs)).replace(' ', '');
  return (
    <fieldset className={classes.fieldset}>
      <legend>Duration</legend>
      <div className={classes.presets}>
        {presets.map((text) => (
          <Button key={text} size="compact-sm" aria-pressed={isChosen(text)} onClick={() => choose(text)}>
            {text}
          </Button>
        ))}
        <Button
          size="compact-sm"
          aria-pressed={isOpenEnded}
          onClick={() =>
            onChange({
              end: { kind: 'after', text: formatPrometheusDuration(MAX_UNTIL_RESOLVED_MS) },
              annotations: { ...draft.annotations, ...UNTIL_RESOLVED },
            })
          }
        >
          until resolved
        </Button>
        <TextInput
          className={classes.custom}
          size="xs"
          aria-label="Duration"
          value={end.kind === 'after' ? end.text : duration}
          error={error !== null}
          onChange={(event) => choose(event.currentTarget.value)}
        />
      </div>
      <div className={classes.times}>
        <TimeInput label="Start (default: now)" ms={startsAt} onChange={(ms) => onChange({ startsAt: ms })} />
        <TimeInput
          label={isOpenEnded ? 'Latest end' : 'End'}
          ms={endMs}
          onChange={(ms) => ms !== null && onChange({ end: { kind: 'at', ms } })}
        />
      </div>
      <ErrorText className={classes.error} text={error} />
    </fieldset>
  );
}
