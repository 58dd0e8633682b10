import { NativeSelect, SegmentedControl } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import { useState } from 'react';
import { useSettings, useUserName } from '../../browser/local-storage';
import { useOwnPerson, usePeople } from '../../components/person';
import { formatDayAndTime } from '../../time/days';
import { formatDateTimeInput, parseDateTimeInput } from '../../time/format-time';
import { TimeField } from '../../components/time-field';
import { OverrideDialog, type ShiftDialogProps } from './override-dialog';
import classes from './override-dialog.module.css';
import { type EndChoice, listEndChoices, NO_PERSON, toRequestPeriod } from './overrides';

/** Renders the dialog that takes over someone's shift or fills a gap. It opens with the rest of the shift chosen. */
export function TakeOverDialog(props: ShiftDialogProps) {
  const { shift } = props;
  const { zone } = useSettings();
  const [nowMs] = useState(Date.now);
  const me = useUserName();
  const people = usePeople();
  const ownPerson = useOwnPerson();
  const [chosenPerson, setChosenPerson] = useInputState('');
  const person = ownPerson ?? chosenPerson;

  const startMs = Math.max(shift.fromMs, nowMs);
  const ends = listEndChoices(shift, startMs, zone);
  const usual = ends.at(-1);
  const [choice, setChoice] = useState<string>(usual?.choice ?? 'other');
  const [otherFrom, setOtherFrom] = useState(formatDateTimeInput(startMs, zone));
  const [otherUntil, setOtherUntil] = useState(formatDateTimeInput(usual?.endMs ?? startMs, zone));
  const chosenEnd = ends.find((end) => end.choice === choice);
  const fromMs = chosenEnd === undefined ? parseDateTimeInput(otherFrom, zone) : shift.fromMs;
  const toMs = chosenEnd?.endMs ?? parseDateTimeInput(otherUntil, zone);
  const planned = person === '' || fromMs === null || toMs === null ? null : { person, fromMs, toMs };

  const formatTime = (ms: number): string => formatDayAndTime(ms, nowMs, zone);
  const formatChoice = (end: { choice: EndChoice; endMs: number }): string => {
    if (end.choice === 'soon') return startMs === nowMs ? 'In 2h' : 'After 2h';
    return end.choice === 'morning' ? formatTime(end.endMs) : 'Shift ends';
  };
  const choices = ends.map((end) => ({ value: end.choice, label: formatChoice(end) }));
  const start = fromMs === null || fromMs <= nowMs ? 'now' : formatTime(fromMs);
  const what = shift.person === null ? 'This fills a gap' : `This replaces ${shift.person}`;
  return (
    <OverrideDialog
      {...props}
      title={`Take over ${shift.schedule}`}
      draft={planned && { schedule: shift.schedule, person, ...toRequestPeriod(planned) }}
      planned={planned !== null && planned.toMs > Math.max(planned.fromMs, nowMs) ? [planned] : []}
      submitText={toMs === null ? 'Take over' : `Take over until ${formatTime(toMs)}`}
    >
      <p className="dimmed">
        {what}, starting {start}.
      </p>
      {ownPerson === undefined && (
        <NativeSelect
          label={me === '' ? 'Your name' : 'Who takes over'}
          data={[NO_PERSON, ...people.filter((name) => name !== shift.person)]}
          value={chosenPerson}
          onChange={setChosenPerson}
        />
      )}
      <div className={classes.field}>
        <b>Until</b>
        <SegmentedControl
          fullWidth
          aria-label="Until"
          data={[...choices, { value: 'other', label: 'Other' }]}
          value={choice}
          onChange={setChoice}
        />
      </div>
      {chosenEnd === undefined && (
        <>
          <TimeField label="Start" value={otherFrom} onChange={setOtherFrom} />
          <TimeField label="End" value={otherUntil} onChange={setOtherUntil} />
        </>
      )}
    </OverrideDialog>
  );
}
