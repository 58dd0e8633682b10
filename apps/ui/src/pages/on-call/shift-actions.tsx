import { Button } from '@mantine/core';
import { createContext, type ReactNode, use, useState } from 'react';
import { useAccess } from '../../access/use-access';
import { useUserName } from '../../browser/local-storage';
import { isShiftOf, type Shift, type ShiftsBySchedule } from './on-call';
import { SwapDialog } from './swap-dialog';
import { TakeOverDialog } from './take-over-dialog';

const SelectShift = createContext<((shift: Shift) => void) | null>(null);

/** Returns the function that opens the dialog for a shift, or null if the user may not change shifts. */
export function useSelectShift(): ((shift: Shift) => void) | null {
  return use(SelectShift);
}

interface Props {
  /** The shifts of each schedule. */
  readonly schedules: ShiftsBySchedule;
  readonly children: ReactNode;
}

/** Lets its children open the swap dialog for one of the user's shifts, and the take-over dialog for any other. */
export function ShiftActions({ schedules, children }: Props) {
  const { mayRespond } = useAccess();
  const me = useUserName();
  const [shift, setShift] = useState<Shift | null>(null);
  const shifts = schedules.find(([first]) => first?.schedule === shift?.schedule) ?? [];
  const ShiftDialog = shift !== null && isShiftOf(me, shift) ? SwapDialog : TakeOverDialog;
  return (
    <SelectShift value={mayRespond ? setShift : null}>
      {children}
      {shift !== null && <ShiftDialog shift={shift} shifts={shifts} onClose={() => setShift(null)} />}
    </SelectShift>
  );
}

/** Renders the button that swaps or takes over a shift, or nothing if the user may not change shifts. */
export function ShiftButton({ shift }: { shift: Shift }) {
  const select = useSelectShift();
  const me = useUserName();
  if (select === null) return null;
  return (
    <Button size="xs" onClick={() => select(shift)}>
      {isShiftOf(me, shift) ? 'Swap' : 'Take over'}
    </Button>
  );
}
