import { Button, type ButtonProps, Menu } from '@mantine/core';
import { useEffect, useState } from 'react';

/** How long a button confirms that it copied something. */
const CONFIRM_MS = 2_000;

interface Props extends Pick<ButtonProps, 'size' | 'variant'> {
  /** Renders a menu item instead of a button. The menu stays open so that the user sees "Copied". */
  readonly isInMenu?: boolean;
  /** The text to copy to the clipboard. */
  readonly text: string;
  readonly children: string;
}

/** Renders a button that copies a text and briefly shows whether that worked. */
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
  return <Button size="compact-xs" {...look} onClick={copy} children={label} />;
}

/** Copies a text and returns whether that worked. Over plain HTTP, browsers don't offer `navigator.clipboard`. */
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
  // Dialogs and menus trap the focus, so the field must be inside them to be selectable.
  (focused?.closest('[role="dialog"], [role="menu"]') ?? document.body).append(field);
  field.select();
  try {
    // `execCommand` is deprecated, but it is the only way to copy over plain HTTP.
    return document.execCommand('copy');
  } finally {
    field.remove();
    if (focused instanceof HTMLElement) focused.focus({ preventScroll: true });
  }
}
