import { ActionIcon, Autocomplete, Button, NativeSelect, TagsInput } from '@mantine/core';
import { useMemo } from 'react';
import { CloseIcon } from '../../components/icons';
import type { LabelIndex } from '../../filter/label-index';
import { useLabelIndex } from '../../filter/use-label-index';
import { useLive } from '../../live/use-live';
import { type Condition, conditions, EMPTY_ROW, hasValueList, type MatcherRow, withCondition } from './matcher-row';
import classes from './silence-form.module.css';

interface Props {
  readonly rows: readonly MatcherRow[];
  /** By row; null: no error. */
  readonly errors: readonly (string | null)[];
  readonly onChange: (rows: readonly MatcherRow[]) => void;
}

const MAX_OPTIONS = 50;

/** The matchers of a silence. Names and values are suggested from firing alerts. */
export function MatcherFields({ rows, errors, onChange }: Props) {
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
          onChange={(next) => onChange(rows.map((other, otherAt) => (otherAt === at ? next : other)))}
          onRemove={rows.length === 1 ? null : () => onChange(rows.filter((_, otherAt) => otherAt !== at))}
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
  /** Null: the only row cannot be removed. */
  readonly onRemove: (() => void) | null;
}

function MatcherRowFields({ row, names, index, error, onChange, onRemove }: RowProps) {
  const { name, condition, values } = row;
  const suggestions = useMemo(() => {
    const byFrequency = [...(index.get(name) ?? [])].sort((a, b) => b[1] - a[1]);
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
        data={(Object.keys(conditions) as Condition[]).map((value) => ({ value, label: conditions[value] }))}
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
