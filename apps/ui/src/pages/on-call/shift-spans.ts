import { getPersonColor } from '../../components/person';
import type { CalendarSpan } from '../../time/calendar';
import { isShiftOf, type Shift } from './on-call';

/** Returns the bar for a shift. `me` is the user's name, and `people` are the names in the on-call file. */
export function toShiftSpan(shift: Shift, me: string, people: readonly string[]): CalendarSpan {
  const { person, fromMs, toMs, isOverride } = shift;
  if (person === null) return { fromMs, toMs, text: 'No one', kind: 'gap' };
  const span = { fromMs, toMs, isOverride, color: getPersonColor(people, person) };
  return isShiftOf(me, shift)
    ? { ...span, text: `${person} (you)`, kind: 'mine' }
    : { ...span, text: person, kind: 'plain' };
}
