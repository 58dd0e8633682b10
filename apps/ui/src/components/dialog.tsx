import { Modal, TextInput } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { useAccess } from '../access/use-access';
import { getErrorMessage } from '../api/request';
import { showFailure } from './toast';

interface DialogProps {
  readonly title: string;
  /** While true, the dialog can't be closed, so that the user doesn't miss a failure. */
  readonly isSending?: boolean;
  readonly isWide?: boolean;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

/**
 * Renders a modal that is open for as long as it is mounted. It restores the previous focus on unmount, because Mantine
 * does that only for modals that were mounted before they opened.
 */
export function Dialog({ title, isSending = false, isWide = false, onClose, children }: DialogProps) {
  const [before] = useState(() => document.activeElement);
  useEffect(
    () => () => {
      if (before instanceof HTMLElement) before.focus({ preventScroll: true });
    },
    [before],
  );
  return (
    <Modal opened onClose={() => isSending || onClose()} title={title} size={isWide ? '48rem' : '29rem'}>
      {children}
    </Modal>
  );
}

interface Submission {
  readonly change: () => Promise<void>;
  /** Formats the error. `isToast` is true if the user has left the dialog, so that the error appears as a toast. */
  readonly formatFailure: (reason: string, isToast: boolean) => string;
}

/**
 * Tracks a dialog's or form's request: whether it is in flight, and its error message. `isSending` stays true after a
 * success, because the dialog is about to close.
 */
export function useSending() {
  const [failure, setFailure] = useState('');
  const isMounted = useRef(false);
  useEffect(() => {
    isMounted.current = true;
    return () => void (isMounted.current = false);
  }, []);
  // The mutation's `isPending` renders only after a timer, which a second click or Escape can overtake.
  const [isSending, setSending] = useState(false);

  const { mutate } = useMutation({
    mutationFn: ({ change }: Submission) => change(),
    onError: (error, { formatFailure }) => {
      setSending(false);
      const text = formatFailure(getErrorMessage(error), !isMounted.current);
      if (isMounted.current) setFailure(text);
      else showFailure(text, text);
    },
  });

  const send = (change: Submission['change'], formatFailure: Submission['formatFailure']): void => {
    setSending(true);
    setFailure('');
    mutate({ change, formatFailure });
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
