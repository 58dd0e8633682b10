import { Button } from '@mantine/core';
import { Fragment, type ReactNode, useEffect, useEffectEvent, useState } from 'react';
import { SharedValue, useSharedValue } from '../browser/shared-value';
import { useAddress } from '../browser/use-address';
import classes from './toast.module.css';
import { getErrorMessage } from '../api/request';

const SHOWN_MS = 30_000;

const toasts = new SharedValue<ReadonlyMap<string, ReactNode>>(new Map());

/**
 * Shows a toast that survives navigation, so that the user sees the result of a request on any screen. It replaces the
 * toast with the same key. Returns a function that closes this toast, but not its replacement.
 */
export function showToast(key: string, toast: ReactNode): () => void {
  toasts.set(new Map([...toasts.get(), [key, toast]]));
  return () => toasts.set(new Map([...toasts.get()].filter(([, other]) => other !== toast)));
}

/** Renders the open toasts, stacked at the bottom of the window. */
export function Toasts() {
  return (
    <div className={classes.toasts}>
      {[...useSharedValue(toasts)].map(([key, toast]) => (
        <Fragment key={key}>{toast}</Fragment>
      ))}
    </div>
  );
}

/** Renders a toast with a status message, such as "Acknowledging …". */
export function Toast({ children }: { children: ReactNode }) {
  return (
    <div className={classes.toast} role="status">
      {children}
    </div>
  );
}

/** Shows an error toast until the user closes it or retries. Returns a function that closes it. */
export function showFailure(key: string, text: string, tryAgain?: () => void): () => void {
  const close = showToast(
    key,
    <div className={classes.toast} role="alert" data-failed>
      <span>{text}</span>
      {tryAgain && (
        <Button
          size="compact-sm"
          variant="subtle"
          onClick={() => {
            close();
            tryAgain();
          }}
        >
          Try again
        </Button>
      )}
      <Button size="compact-sm" variant="subtle" color="gray" onClick={() => close()}>
        Close
      </Button>
    </div>,
  );
  return close;
}

interface Props {
  /** The confirmation, such as `3 alerts silenced for 1 h.` */
  readonly text: string;
  readonly undo: () => Promise<void>;
  /** The prefix of the error message if `undo` fails, such as `Still silenced`. */
  readonly stillDone: string;
  readonly onClose: () => void;
  /** Additional buttons. */
  readonly children: ReactNode;
}

/** Confirms an action and offers to undo it. Closes after 30 seconds, or when the user opens another screen. */
export function UndoToast({ text, undo, stillDone, onClose, children }: Props) {
  const [isSending, setSending] = useState(false);
  const [page = 'alerts'] = useAddress().path;
  const [firstPage] = useState(page);
  const close = useEffectEvent(onClose);
  useEffect(() => {
    if (isSending) return;
    const timer = setTimeout(() => close(), page === firstPage ? SHOWN_MS : 0);
    return () => clearTimeout(timer);
  }, [text, isSending, page, firstPage]);
  const handleUndo = async (): Promise<void> => {
    setSending(true);
    try {
      await undo();
      onClose();
    } catch (error) {
      setSending(false);
      // Show the error in a separate toast, because a newer confirmation may have replaced this one.
      showFailure(`undo ${text}`, `${stillDone}: ${getErrorMessage(error)}`);
    }
  };
  return (
    <Toast>
      <span>{text}</span>
      <Button size="compact-sm" variant="subtle" disabled={isSending} onClick={() => void handleUndo()}>
        Undo
      </Button>
      {children}
    </Toast>
  );
}
