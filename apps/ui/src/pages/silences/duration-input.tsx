import { Button, TextInput } from '@mantine/core';
import { isUntilResolved, MAX_UNTIL_RESOLVED_MS, UNTIL_RESOLVED } from '@tocsin/api/silences';
import { formatPrometheusDuration } from '@tocsin/common/time/prometheus-duration';
import { TimeInput } from '../../components/time-input';
import { durationText } from '../../time/format-time';
import { type Draft, draftEndMs, withoutUntilResolved } from './silence-draft';
import classes from './silence-form.module.css';

const presets = ['30m', '1h', '2h', '4h', '8h', '1d', '3d', '1w'];

interface Props {
  readonly draft: Draft;
  readonly nowMs: number;
  readonly error: string | null;
  readonly onChange: (changes: Partial<Draft>) => void;
}

/** Duration, start and end of a silence. Changing the duration updates the end, and the other way round. Until resolved, the end is
 *  the latest possible one. */
export function DurationInput({ draft, nowMs, error, onChange }: Props) {
  const { end, startsAt } = draft;
  const isOpenEnded = isUntilResolved(draft);
  const isChosen = (text: string): boolean => !isOpenEnded && end.kind === 'after' && end.text === text;
  const choose = (text: string): void =>
    onChange({ end: { kind: 'after', text }, annotations: withoutUntilResolved(draft.annotations) });
  const endMs = draftEndMs(draft, nowMs);
  const duration = endMs === null ? '' : durationText(endMs - Math.max(startsAt ?? nowMs, nowMs)).replace(' ', '');
  return (
    <fieldset className={classes.fieldset}>
      <legend>Duration</legend>
      <div className={classes.presets}>
        {presets.map((text) => (
          <Button
            key={text}
            size="compact-sm"
            variant={isChosen(text) ? 'filled' : 'default'}
            aria-pressed={isChosen(text)}
            onClick={() => choose(text)}
          >
            {text}
          </Button>
        ))}
        <Button
          size="compact-sm"
          variant={isOpenEnded ? 'filled' : 'default'}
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
          className={classes.custom ?? ''}
          size="xs"
          aria-label="Duration"
          value={end.kind === 'after' ? end.text : duration}
          error={error !== null}
          onChange={(event) => choose(event.currentTarget.value)}
        />
      </div>
      <div className={classes.times}>
        <TimeInput label="Start, or now" ms={startsAt} onChange={(ms) => onChange({ startsAt: ms })} />
        <TimeInput
          label={isOpenEnded ? 'Latest end' : 'End'}
          ms={endMs}
          onChange={(ms) => ms !== null && onChange({ end: { kind: 'at', ms } })}
        />
      </div>
      {error !== null && (
        <p className={classes.error} role="alert">
          {error}
        </p>
      )}
    </fieldset>
  );
}
