import { useWindowEvent } from '@mantine/hooks';
import { useRef } from 'react';

/** Keyboard handlers by key, such as `?` or `Escape`, or by sequence, such as `g a`. */
type KeyBindings = Readonly<Record<string, (event: KeyboardEvent) => void>>;

/** The longest allowed pause between the two keys of a sequence. */
const SEQUENCE_MS = 1_200;

/** Handles keys while the component is mounted, except in inputs, dialogs and menus. */
export function useKeys(keys: KeyBindings): void {
  const previous = useRef({ key: '', atMs: 0 });
  useWindowEvent('keydown', (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event.target)) return;
    // Every component that uses this hook must ignore the second key of a sequence: `g s` is not `s`.
    const isSequence = previous.current.key === 'g' && event.timeStamp - previous.current.atMs < SEQUENCE_MS;
    const handle = keys[isSequence ? `g ${event.key}` : event.key];
    previous.current = { key: isSequence ? '' : event.key, atMs: event.timeStamp };
    if (handle === undefined) return;
    event.preventDefault();
    handle(event);
  });
}

function isTyping(target: EventTarget | null): boolean {
  if (!(target instanceof HTMLElement)) return false;
  const isAbovePage = target.closest('[role="dialog"], [role="menu"]') !== null;
  return isAbovePage || target.isContentEditable || /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName);
}
