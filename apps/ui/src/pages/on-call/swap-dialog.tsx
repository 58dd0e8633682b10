import { NativeSelect, SegmentedControl } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import { useState } from 'react';
import { useSettings } from '../../browser/local-storage';
import { Avatar, usePeople } from '../../components/person';
import { toOptions } from '../../components/texts';
import { formatDateTimeInput, parseDateTimeInput } from '../../time/format-time';
import { TimeField } from '../../components/time-field';
import { formatShiftPeriod, type Shift } from './on-call';
import { OverrideDialog, type ShiftDialogProps } from './override-dialog';
import classes from './override-dialog.module.css';
import {
  listEndChoices,
  listSwapChoices,
  NO_PERSON,
  type OverrideDraft,
  type PlannedShift,
  toRequestPeriod,
} from './overrides';

const MODES = toOptions<string>({ swap: 'Swap', give: 'Give to someone' });

/** Renders the dialog that trades one of the user's shifts for someone else's, or gives it away. */
export function SwapDialog(props: ShiftDialogProps) {
  const { shift, shifts } = props;
  const { zone } = useSettings();
  const [nowMs] = useState(Date.now);
  const others = usePeople().filter((name) => name !== shift.person);
  // The choices stay as they were when the dialog opened, so that a refresh doesn't change what is selected.
  const [choices] = useState(() => listSwapChoices(shifts, shift, nowMs));
  const [mode, setMode] = useState(choices.length > 0 ? 'swap' : 'give');
  const [chosenShift, setChosenShift] = useState(choices[0]);
  const [recipient, setRecipient] = useInputState('');
  const usualEndMs = listEndChoices(shift, Math.max(shift.fromMs, nowMs), zone).at(-1)?.endMs ?? nowMs;
  const [until, setUntil] = useState(formatDateTimeInput(usualEndMs, zone));

  const inReturn = mode === 'swap' ? chosenShift : undefined;
  const person = inReturn?.person ?? recipient;
  const toMs = shift.toMs === Infinity ? parseDateTimeInput(until, zone) : shift.toMs;
  const given = person === '' || toMs === null ? null : { person, fromMs: shift.fromMs, toMs };
  const taken = inReturn === undefined ? [] : [{ ...inReturn, person: shift.person ?? '' }];
  const added = inReturn === undefined ? 'This adds an override' : 'The swap adds two overrides';
  return (
    <OverrideDialog
      {...props}
      title="Swap your shift"
      draft={given && toDraft(shift, given, inReturn)}
      planned={given === null ? [] : [given, ...taken]}
      consequence={given === null ? '' : `${added}, and ${person} gets a message.`}
      submitText={inReturn === undefined ? 'Give shift' : 'Swap shifts'}
    >
      <p className="dimmed">
        {shift.schedule} · {formatShiftPeriod(shift, nowMs, zone)}
      </p>
      {choices.length > 0 && (
        <SegmentedControl fullWidth aria-label="Kind of change" data={MODES} value={mode} onChange={setMode} />
      )}
      {inReturn === undefined ? (
        <NativeSelect label="Give to" data={[NO_PERSON, ...others]} value={recipient} onChange={setRecipient} />
      ) : (
        <fieldset className={classes.field}>
          <legend>Take in return</legend>
          {choices.map((choice) => (
            <label key={choice.fromMs} className={classes.choice}>
              <Avatar name={choice.person} />
              <span>
                <b>{choice.person}</b> · {formatShiftPeriod(choice, nowMs, zone)}
              </span>
              <input type="radio" name="shift" checked={choice === inReturn} onChange={() => setChosenShift(choice)} />
            </label>
          ))}
        </fieldset>
      )}
      {shift.toMs === Infinity && <TimeField label="Your shift is covered until" value={until} onChange={setUntil} />}
    </OverrideDialog>
  );
}

function toDraft(own: Shift, given: PlannedShift, inReturn: Shift | undefined): OverrideDraft {
  const draft = {
    schedule: own.schedule,
    person: given.person,
    insteadOf: own.person ?? '',
    ...toRequestPeriod(given),
  };
  return inReturn === undefined ? draft : { ...draft, inReturn: toRequestPeriod(inReturn) };
}
