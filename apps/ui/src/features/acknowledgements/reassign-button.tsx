import { Button, NativeSelect, TextInput } from '@mantine/core';
import { useInputState } from '@mantine/hooks';
import type { Alert } from '@tocsin/api/live-events';
import { useState } from 'react';
import { useAccess } from '../../access/use-access';
import { getUserName } from '../../browser/local-storage';
import { Dialog, NAME_MISSING, UserNameField, useSending } from '../../components/dialog';
import classes from '../../components/dialog.module.css';
import { usePeople } from '../../components/person';
import { ErrorText } from '../../components/states';
import { showToast, Toast } from '../../components/toast';
import { getSuppression } from '../../live/alert-properties';
import { useShownState } from '../../live/use-live';
import { type AcknowledgeTarget, describeGroups, reassignAlerts } from './acknowledgements';

const TOAST_MS = 8_000;

/** Renders the button that reassigns a firing alert, and its dialog. Renders nothing if no one could be paged. */
export function ReassignButton({ alert }: { alert: Alert }) {
  const { groups } = useShownState();
  const { mayActOn } = useAccess();
  const [isOpen, setOpen] = useState(false);
  const ids = alert.groups.filter((id) => groups.get(id)?.hasEscalationPolicy && !groups.get(id)?.mutedBy);
  if (!mayActOn([alert]) || ids.length === 0 || getSuppression(alert, groups) !== null) return null;
  const target = { groups: ids, alerts: [alert] };
  const title = describeGroups(ids, { alerts: [alert], groups });
  return (
    <>
      <Button onClick={() => setOpen(true)}>Reassign</Button>
      {isOpen && <ReassignDialog target={target} alertName={title} onClose={() => setOpen(false)} />}
    </>
  );
}

interface DialogProps {
  readonly target: AcknowledgeTarget;
  readonly alertName: string;
  readonly onClose: () => void;
}

function ReassignDialog({ target, alertName, onClose }: DialogProps) {
  const { person } = useAccess();
  const people = usePeople();
  const [name, setName] = useState(getUserName);
  const [to, setTo] = useInputState('');
  const [note, setNote] = useInputState('');
  const { isSending, failure, setFailure, send } = useSending();
  const choices = [{ value: '', label: 'The next person' }, ...people];

  const submit = (): void => {
    const by = person ?? name.trim();
    if (by === '') return setFailure(NAME_MISSING);
    const reassign = async (): Promise<void> => {
      const assignees = await reassignAlerts(target, { by, note: note.trim(), ...(to !== '' && { to }) });
      onClose();
      const close = showToast('reassigned', <Toast>Reassigned. Tocsin is paging {assignees.join(' and ')}.</Toast>);
      setTimeout(close, TOAST_MS);
    };
    send(reassign, (reason) => `Not reassigned: ${reason}`);
  };

  return (
    <Dialog title="Reassign alert" isSending={isSending} onClose={onClose}>
      {alertName !== '' && <p className={classes.name}>{alertName}</p>}
      <form
        onSubmit={(event) => {
          event.preventDefault();
          submit();
        }}
      >
        <UserNameField value={name} onChange={setName} />
        <NativeSelect label="Reassign to" data={choices} value={to} mt="xs" data-autofocus onChange={setTo} />
        <TextInput label="Note (optional)" value={note} mt="xs" onChange={setNote} />
        <ErrorText className={classes.error} text={failure} />
        <div className={classes.buttons}>
          <Button variant="filled" type="submit" disabled={isSending}>
            Reassign
          </Button>
        </div>
        <p className="small-print">
          Tocsin pages them immediately. Any acknowledgement ends, and the escalation continues until someone
          acknowledges the alert.
        </p>
      </form>
    </Dialog>
  );
}
