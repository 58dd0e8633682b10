import { Modal, TextInput } from '@mantine/core';
import { type ReactNode, useEffect, useRef, useState } from 'react';
import { errorText } from '../api/request.client';
import { showFailure } from './note';

interface DialogProps {
  readonly title: string;
  /** Meanwhile it stays open: a failure would not be seen. */
  readonly isSending: boolean;
  readonly onClose: () => void;
  readonly children: ReactNode;
}

/** Open while it is rendered. The element that had the focus before gets it back at the end: Mantine does so only for dialogs that
 *  are rendered before they open. */
export function Dialog({ title, isSending, onClose, children }: DialogProps) {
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

/** For the request of a dialog or form. After a success, `isSending` stays true: the dialog closes then. */
export function useSending() {
  const [isSending, setSending] = useState(false);
  const [failure, setFailure] = useState('');
  const isShown = useRef(true);
  useEffect(() => () => void (isShown.current = false), []);

  /** `textOf`: how to tell a failure. `isNote`: the user has left meanwhile, for example with "back", so it is shown on the page. */
  const send = async (change: () => Promise<void>, textOf: (reason: string, isNote: boolean) => string) => {
    setSending(true);
    setFailure('');
    try {
      await change();
    } catch (error) {
      const text = textOf(errorText(error), !isShown.current);
      if (!isShown.current) showFailure(text, text);
      setFailure(text);
      setSending(false);
    }
  };
  return { isSending, failure, setFailure, send };
}

export const NAME_MISSING = 'Enter your name, so that others know whom to ask.';

/** Others use the same browser, so the user's name can always be changed. Has the focus if it is not known. */
export function UserNameField({ value, onChange }: { value: string; onChange: (name: string) => void }) {
  const [isKnown] = useState(value !== '');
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
