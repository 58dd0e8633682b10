import { Button, type ButtonProps, Menu } from '@mantine/core';
import { useEffect, useState } from 'react';

/** How long a button confirms that it copied something. */
const CONFIRM_MS = 2_000;

interface Props extends Pick<ButtonProps, 'size' | 'variant'> {
  /** The menu stays open, to confirm it. */
  readonly isInMenu?: boolean;
  /** Copied to the clipboard. */
  readonly text: string;
  readonly children: string;
}

export function CopyTextButton({ text, children, isInMenu = false, ...look }: Props) {
  const [state, setState] = useState<'idle' | 'copied' | 'failed'>('idle');
  useEffect(() => {
    if (state === 'idle') return undefined;
    const timer = setTimeout(() => setState('idle'), CONFIRM_MS);
    return () => clearTimeout(timer);
  }, [state]);
  const copy = (): void => void copyText(text).then((isCopied) => setState(isCopied ? 'copied' : 'failed'));
  const labels = { idle: children, copied: 'Copied', failed: 'Could not copy' };
  const label = <span aria-live="polite">{labels[state]}</span>;
  if (isInMenu) return <Menu.Item closeMenuOnClick={false} onClick={copy} children={label} />;
  return <Button size="compact-xs" variant="default" {...look} onClick={copy} children={label} />;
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
  // Dialogs and menus keep the focus inside, so the field must be there, too.
  (focused?.closest('[role="dialog"], [role="menu"]') ?? document.body).append(field);
  field.select();
  try {
    // Deprecated, but there is no other way over plain HTTP.
    return document.execCommand('copy');
  } finally {
    field.remove();
    if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  }
}
