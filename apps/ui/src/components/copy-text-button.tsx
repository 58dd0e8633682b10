import { ActionIcon, Button, type ButtonProps, Menu } from '@mantine/core';
import { useEffect, useState } from 'react';
import { CheckIcon, LinkIcon } from './icons';

type CopyState = 'idle' | 'copied' | 'failed';

/** How long a button confirms that it copied something. */
const CONFIRM_MS = 2_000;

function useCopy(text: string): [CopyState, () => void] {
  const [state, setState] = useState<CopyState>('idle');
  useEffect(() => {
    if (state === 'idle') return undefined;
    const timer = setTimeout(() => setState('idle'), CONFIRM_MS);
    return () => clearTimeout(timer);
  }, [state]);
  return [state, () => void copyText(text).then((isCopied) => setState(isCopied ? 'copied' : 'failed'))];
}

interface Props extends Pick<ButtonProps, 'size' | 'variant'> {
  /** The menu stays open, to confirm it. */
  readonly isInMenu?: boolean;
  /** Copied to the clipboard. */
  readonly text: string;
  readonly children: string;
}

export function CopyTextButton({ text, children, size = 'compact-xs', variant = 'default', isInMenu = false }: Props) {
  const [state, copy] = useCopy(text);
  const labels = { idle: children, copied: 'Copied', failed: 'Could not copy' };
  const label = <span aria-live="polite">{labels[state]}</span>;
  if (isInMenu) return <Menu.Item closeMenuOnClick={false} onClick={copy} children={label} />;
  return <Button size={size} variant={variant} onClick={copy} children={label} />;
}

/** `address`: what follows `#`. */
export function CopyLinkIcon({ address, label }: { address: string; label: string }) {
  const [state, copy] = useCopy(new URL(address, location.href).href);
  const title = { idle: label, copied: 'Link copied', failed: 'Could not copy' }[state];
  return (
    <ActionIcon aria-label={title} title={title} onClick={copy}>
      {state === 'copied' ? <CheckIcon /> : <LinkIcon />}
    </ActionIcon>
  );
}

/** Returns whether it succeeded. Over plain HTTP, browsers have no `navigator.clipboard`, but can copy what is selected. */
async function copyText(text: string): Promise<boolean> {
  try {
    await navigator.clipboard.writeText(text);
    return true;
  } catch {
    return copySelected(text);
  }
}

function copySelected(text: string): boolean {
  const focused = document.activeElement;
  const field = document.createElement('textarea');
  field.value = text;
  field.style.position = 'fixed';
  field.style.opacity = '0';
  // Dialogs keep the focus inside, so the field must be in the dialog, too.
  (focused?.closest('[role="dialog"]') ?? document.body).append(field);
  field.select();
  try {
    // Deprecated, but there is no other way over plain HTTP.
    return document.execCommand('copy');
  } finally {
    field.remove();
    if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  }
}
