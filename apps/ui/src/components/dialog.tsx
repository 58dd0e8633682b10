import { Modal, TextInput } from '@mantine/core';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { useAccess } from '../access/use-access';
import { getErrorMessage } from '../api/request.client';
import { showFailure } from './toast';

interface DialogProps {
  readonly title: string;
  /** While true, the dialog can't be closed, so that the user doesn't miss a failure. */
  readonly isSending?: boolean;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

/**
 * Renders a modal that is open for as long as it is mounted. It restores the previous focus on unmount, because Mantine
 * does that only for modals that were mounted before they opened.
 */
export function Dialog({ title, isSending = false, onClose, children }: DialogProps) {
  const [before] = useState(() => document.activeElement);
  useEffect(
    () => () => {
      if (before instanceof HTMLElement) before.focus({ preventScroll: true });
    },
    [before],
  );
  return (
    <Modal opened onClose={() => isSending || onClose()} title={title} size="29rem">
      {children}
    </Modal>
  );
}

/**
 * Tracks a dialog's or form's request: whether it is in flight, and its error message. `isSending` stays true after a
 * success, because the dialog is about to close.
 */
export function useSending() {
  const [isSending, setSending] = useState(false);
  const [failure, setFailure] = useState('');
  const isShown = useRef(true);
  useEffect(() => () => void (isShown.current = false), []);

  // `formatFailure` formats the error. `isToast` is true if the user has left the dialog, so the error appears as a
  // toast.
  const send = async (change: () => Promise<void>, formatFailure: (reason: string, isToast: boolean) => string) => {
    setSending(true);
    setFailure('');
    try {
      await change();
    } catch (error) {
      const text = formatFailure(getErrorMessage(error), !isShown.current);
      if (!isShown.current) showFailure(text, text);
      setFailure(text);
      setSending(false);
    }
  };
  return { isSending, failure, setFailure, send };
}

/** The error that a dialog shows if the user submits it without a name. */
export const NAME_MISSING = 'Enter your name so that others know who to ask.';

/**
 * Renders the input for the user's name, focused if it is empty. It stays editable because people share browsers. Someone
 * who is signed in gets no input.
 */
export function UserNameField({ value, onChange }: { value: string; onChange: (name: string) => void }) {
  const [isKnown] = useState(value !== '');
  const { person } = useAccess();
  if (person !== null) return null;
  return (
    <TextInput
      label="Your name"
      value={value}
      autoComplete="username"
      data-autofocus={!isKnown || undefined}
      onChange={(event) => onChange(event.currentTarget.value)}
    />
  );
}
