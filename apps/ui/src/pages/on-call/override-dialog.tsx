import { Button, TextInput } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import type { ReactNode, SyntheticEvent } from 'react';
import { getErrorMessage } from '../../api/request';
import { rememberUserName, useSettings, useUserName } from '../../browser/local-storage';
import { Dialog, useSending } from '../../components/dialog';
import { usePeople } from '../../components/person';
import { ErrorText } from '../../components/states';
import { Note } from '../../components/tones';
import { Bars } from '../../time/calendar';
import { formatDayAndTime } from '../../time/days';
import { useNow } from '../../time/times';
import type { Shift } from './on-call';
import classes from './override-dialog.module.css';
import { applyPlannedShifts, type OverrideDraft, type PlannedShift } from './overrides';
import { useOverrideChanges, useOverridePreview } from './overrides.api';
import { toShiftSpan } from './shift-spans';

/** What both the take-over and the swap dialog get. */
export interface ShiftDialogProps {
  /** The shift that the user selected. */
  readonly shift: Shift;
  /** All loaded shifts of its schedule. */
  readonly shifts: readonly Shift[];
  readonly onClose: () => void;
}

interface Props extends ShiftDialogProps {
  readonly title: string;
  /** Null while the form is incomplete. */
  readonly draft: OverrideDraft | null;
  readonly planned: readonly PlannedShift[];
  /** What happens besides the change of shifts. Empty if nothing does. */
  readonly consequence?: string;
  readonly submitText: string;
  /** The fields above the preview. */
  readonly children: ReactNode;
}

/** Renders the form that adds an override, with the shifts before and after. It warns without blocking. */
export function OverrideDialog(props: Props) {
  const { title, draft, consequence = '', submitText, onClose, children } = props;
  const me = useUserName();
  const [note, setNote] = useInputState('');
  const { isSending, failure, send } = useSending();
  const { add } = useOverrideChanges();
  const preview = useOverridePreview(isSending ? null : draft);
  const problem = failure || (preview.error === null ? '' : `Not possible: ${getErrorMessage(preview.error)}`);

  const submit = (event: SyntheticEvent): void => {
    event.preventDefault();
    if (draft === null) return;
    const change = async (): Promise<void> => {
      await add({ ...draft, by: me || draft.person, note });
      if (me === '') rememberUserName(draft.person);
      onClose();
    };
    send(change, (reason) => `The override was not confirmed: ${reason}`);
  };

  return (
    <Dialog title={title} isSending={isSending} onClose={onClose}>
      <form className={classes.form} onSubmit={submit}>
        {children}
        <Preview {...props} />
        {preview.data?.warnings.map((warning) => (
          <Note key={warning} tone="warning">
            <b>There will be no backup:</b> {warning}.
          </Note>
        ))}
        {consequence !== '' && <Note tone="plain">{consequence}</Note>}
        <TextInput label="Note (optional)" value={note} onChange={setNote} />
        <ErrorText className="error" text={problem} />
        <div className={classes.buttons}>
          <Button disabled={isSending} onClick={onClose}>
            Cancel
          </Button>
          <Button
            variant="filled"
            type="submit"
            disabled={isSending || draft === null}
            data-autofocus={draft !== null || undefined}
          >
            {submitText}
          </Button>
        </div>
      </form>
    </Dialog>
  );
}

/** Draws the changed period and half as much again, before and after the change. */
function Preview({ shift, shifts, planned }: Pick<Props, 'shift' | 'shifts' | 'planned'>) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  const me = useUserName();
  const people = usePeople();
  if (planned.length === 0) return null;
  const fromMs = Math.max(nowMs, Math.min(shift.fromMs, ...planned.map((one) => one.fromMs)));
  const lastMs = Math.max(...planned.map(({ toMs }) => toMs));
  const roughEndMs = lastMs + (lastMs - fromMs) / 2;
  const handoffMs = shifts.find(({ toMs }) => toMs > lastMs)?.toMs ?? Infinity;
  const toMs = Math.min(handoffMs, Math.ceil(roughEndMs / 3_600_000) * 3_600_000);
  const renderBars = (label: string, shown: readonly Shift[]) => (
    <>
      <small>{label}</small>
      <Bars label={label} bounds={[fromMs, toMs]} spans={shown.map((one) => toShiftSpan(one, me, people))} />
    </>
  );
  return (
    <div className={classes.preview}>
      {renderBars('Before', shifts)}
      {renderBars('After', applyPlannedShifts(shifts, planned))}
      <small className={classes.axis}>
        <span>{fromMs === nowMs ? 'Now' : formatDayAndTime(fromMs, nowMs, zone)}</span>
        <span>{formatDayAndTime(toMs, nowMs, zone)}</span>
      </small>
    </div>
  );
}
