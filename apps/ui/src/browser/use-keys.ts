import { useEffect, useEffectEvent } from 'react';

/** Keyboard handlers by key, such as `?` or `Escape`, or by sequence, such as `g a`. */
type KeyBindings = Readonly<Record<string, (event: KeyboardEvent) => void>>;

/** The longest allowed pause between the two keys of a sequence. */
const SEQUENCE_MS = 1_200;

/** Handles keys while the component is mounted, except in inputs, dialogs and menus. */
export function useKeys(keys: KeyBindings): void {
  const getHandler = useEffectEvent((key: string) => keys[key]);
  useEffect(() => {
    let previous = { key: '', atMs: 0 };
    const listen = (event: KeyboardEvent): void => {
      if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event.target)) return;
      // Every component that uses this hook must ignore the second key of a sequence: `g s` is not `s`.
      const isSequence = previous.key === 'g' && event.timeStamp - previous.atMs < SEQUENCE_MS;
      const handle = getHandler(isSequence ? `g ${event.key}` : event.key);
      previous = { key: isSequence ? '' : event.key, atMs: event.timeStamp };
      if (handle === undefined) return;
      event.preventDefault();
      handle(event);
    };
    addEventListener('keydown', listen);
    return () => removeEventListener('keydown', listen);
  }, []);
}

function isTyping(target: EventTarget | null): boolean {
  if (!(target instanceof HTMLElement)) return false;
  const isAbovePage = target.closest('[role="dialog"], [role="menu"]') !== null;
  return isAbovePage || target.isContentEditable || /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName);
}
