import { Button, NativeSelect } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import { ascending } from '@tocsin/common/order';
import { DAY_MS } from '@tocsin/common/time/units';
import { useState } from 'react';
import { rememberUserName, useSettings, useUserName } from '../../browser/local-storage';
import { Dialog } from '../../components/dialog';
import { usePeople } from '../../components/person';
import { formatDateTimeInput, parseDateTimeInput } from '../../time/format-time';
import { TimeField } from '../../components/time-field';
import { isShiftOf, type ShiftsBySchedule } from './on-call';
import { OverrideDialog } from './override-dialog';
import { NO_PERSON, toRequestPeriod } from './overrides';
import { useSelectShift } from './shift-actions';

interface DialogProps {
  /** The shifts of each schedule. */
  readonly schedules: ShiftsBySchedule;
  readonly onClose: () => void;
}

/** Renders **Add override**, and **Swap** while the user's name is unknown. After that, their shifts have the button. */
export function ChangeButtons({ schedules }: Pick<DialogProps, 'schedules'>) {
  const me = useUserName();
  const select = useSelectShift();
  const [open, setOpen] = useState<'swap' | 'override' | null>(null);
  const close = (): void => setOpen(null);
  if (select === null) return null;
  return (
    <>
      {me === '' && <Button onClick={() => setOpen('swap')}>Swap</Button>}
      <Button onClick={() => setOpen('override')}>Add override</Button>
      {open === 'swap' && <NameDialog schedules={schedules} onClose={close} />}
      {open === 'override' && <AddOverrideDialog schedules={schedules} onClose={close} />}
    </>
  );
}

/** Asks who the user is, and continues with the swap dialog for their first shift. */
function NameDialog({ schedules, onClose }: DialogProps) {
  const select = useSelectShift();
  const shifts = schedules.flat().sort(ascending('toMs'));
  const names = usePeople().filter((name) => shifts.some((shift) => isShiftOf(name, shift)));
  const choose = (name: string): void => {
    const shift = shifts.find((one) => isShiftOf(name, one));
    if (shift === undefined) return;
    rememberUserName(name);
    onClose();
    select?.(shift);
  };
  return (
    <Dialog title="Swap your shift" onClose={onClose}>
      <NativeSelect
        label="Your name"
        data={[NO_PERSON, ...names]}
        onChange={(event) => choose(event.currentTarget.value)}
      />
    </Dialog>
  );
}

/** Renders the dialog that puts anyone on call for any period. */
function AddOverrideDialog({ schedules, onClose }: DialogProps) {
  const { zone } = useSettings();
  const people = usePeople();
  const me = useUserName();
  const [nowMs] = useState(Date.now);
  const names = schedules.flatMap(([first]) => first?.schedule ?? []);
  const [schedule, setSchedule] = useInputState(names[0] ?? '');
  const [person, setPerson] = useInputState('');
  const [from, setFrom] = useState(formatDateTimeInput(nowMs, zone));
  const [until, setUntil] = useState(formatDateTimeInput(nowMs + DAY_MS, zone));
  const fromMs = parseDateTimeInput(from, zone);
  const toMs = parseDateTimeInput(until, zone);
  const planned = person === '' || fromMs === null || toMs === null ? null : { person, fromMs, toMs };
  const shifts = schedules.find(([first]) => first?.schedule === schedule) ?? [];
  const shift = shifts.findLast((one) => one.fromMs <= (fromMs ?? nowMs)) ?? shifts[0];
  if (shift === undefined) return null;
  return (
    <OverrideDialog
      shift={shift}
      shifts={shifts}
      title="Add override"
      draft={planned && { schedule, person, ...toRequestPeriod(planned) }}
      planned={planned !== null && planned.toMs > Math.max(planned.fromMs, nowMs) ? [planned] : []}
      submitText="Add override"
      onClose={onClose}
    >
      <NativeSelect label="Schedule" data={names} value={schedule} onChange={setSchedule} />
      <NativeSelect
        label={me === '' ? 'Your name' : 'Who is on call'}
        data={[NO_PERSON, ...people]}
        value={person}
        onChange={setPerson}
      />
      <TimeField label="Start" value={from} onChange={setFrom} />
      <TimeField label="End" value={until} onChange={setUntil} />
    </OverrideDialog>
  );
}
