import { Button } from '@mantine/core';
import { Fragment, type ReactNode, useEffect, useState } from 'react';
import { SharedValue } from '../browser/shared-value';
import { useAddress } from '../browser/use-address';
import classes from './note.module.css';
import { errorText } from '../api/request.client';

const SHOWN_MS = 30_000;

const notes = new SharedValue<ReadonlyMap<string, ReactNode>>(new Map());

/** Shows a note on every page, so that the result of a request is seen wherever the user is by then. Replaces the note with the same
 *  key. Returns a function that closes this note, but not one that has replaced it. */
export function showNote(key: string, note: ReactNode): () => void {
  notes.set(new Map([...notes.get(), [key, note]]));
  return () => notes.set(new Map([...notes.get()].filter(([, other]) => other !== note)));
}

/** At the bottom of the page, above each other. */
export function Notes() {
  return (
    <div className={classes.notes}>
      {[...notes.use()].map(([key, note]) => (
        <Fragment key={key}>{note}</Fragment>
      ))}
    </div>
  );
}

/** Says what is being done. */
export function Note({ children }: { children: ReactNode }) {
  return (
    <div className={classes.note} role="status">
      {children}
    </div>
  );
}

/** Says what failed, until the user closes it or tries again. Returns a function that closes it. */
export function showFailure(key: string, text: string, tryAgain?: () => void): () => void {
  const close = showNote(
    key,
    <div className={classes.note} role="alert" data-failed>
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
  /** `3 alerts silenced for 1 h.` */
  readonly text: string;
  readonly undo: () => Promise<void>;
  /** What remains true if `undo` fails: `Still silenced`. */
  readonly stillDone: string;
  readonly onClose: () => void;
  /** Further buttons. */
  readonly children: ReactNode;
}

/** Confirms what was done just now, and offers to undo it. Closes after a while, or with its page. */
export function UndoNote({ text, undo, stillDone, onClose, children }: Props) {
  const [isSending, setSending] = useState(false);
  const [page = 'alerts'] = useAddress().path;
  const [firstPage] = useState(page);
  useEffect(() => {
    if (isSending) return;
    const timer = setTimeout(onClose, page === firstPage ? SHOWN_MS : 0);
    return () => clearTimeout(timer);
    // `onClose` is a new function each time.
  }, [text, isSending, page]);
  const handleUndo = async (): Promise<void> => {
    setSending(true);
    try {
      await undo();
      onClose();
    } catch (error) {
      setSending(false);
      // Not in this note: another one may have replaced it.
      showFailure(`undo ${text}`, `${stillDone}: ${errorText(error)}`);
    }
  };
  return (
    <Note>
      <span>{text}</span>
      <Button size="compact-sm" variant="subtle" disabled={isSending} onClick={() => void handleUndo()}>
        Undo
      </Button>
      {children}
    </Note>
  );
}
