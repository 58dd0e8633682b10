import { type DOMAttributes, useRef, useState } from 'react';

/** A finger that moves less than this counts as holding still. */
const STILL_TOLERANCE_PX = 10;
const SWIPE_DISTANCE_PX = 96;
const LONG_PRESS_MS = 600;

/** Calls `act` on a horizontal swipe or a long press. The returned `offset` is the current drag distance in pixels. */
export function useSwipe(act: () => void): { offset: number; handlers: DOMAttributes<HTMLElement> } {
  const [offset, setOffset] = useState(0);
  const touch = useRef<{ readonly x: number; readonly y: number; readonly timer: number } | null>(null);
  // Set after a swipe or long press, to suppress the click that the browser fires next.
  const wasGesture = useRef(false);
  const end = (isDone: boolean): void => {
    clearTimeout(touch.current?.timer);
    touch.current = null;
    setOffset(0);
    wasGesture.current ||= isDone;
    if (isDone) act();
  };
  const handlers: DOMAttributes<HTMLElement> = {
    onPointerDown: ({ pointerType, clientX: x, clientY: y }) => {
      end(false);
      wasGesture.current = false;
      if (pointerType === 'touch') touch.current = { x, y, timer: window.setTimeout(() => end(true), LONG_PRESS_MS) };
    },
    onPointerMove: ({ clientX, clientY }) => {
      const { current: start } = touch;
      if (start === null || Math.hypot(clientX - start.x, clientY - start.y) < STILL_TOLERANCE_PX) return;
      clearTimeout(start.timer);
      setOffset(clientX - start.x);
    },
    onPointerUp: ({ clientX }) =>
      end(touch.current !== null && Math.abs(clientX - touch.current.x) >= SWIPE_DISTANCE_PX),
    // The browser cancels the pointer when the list starts to scroll.
    onPointerCancel: () => end(false),
    onTouchEnd: (event) => wasGesture.current && event.cancelable && event.preventDefault(),
    onContextMenu: (event) => (touch.current !== null || wasGesture.current) && event.preventDefault(),
  };
  return { offset, handlers };
}
