import type { ReactNode } from 'react';
import { CheckIcon, InfoIcon, WarningIcon } from './icons';
import classes from './tones.module.css';

/**
 * The meaning of a color. `critical` says "act now", `warning` says "look today", and `good` is for proof that
 * something works. `accent` is for the selection and the tested path. The past is `plain`, even if it was critical.
 *
 * Any element with `data-tone` gets the CSS variables `--tone` and `--tone-soft`.
 */
export type Tone = 'good' | 'warning' | 'critical' | 'info' | 'accent' | 'silenced' | 'plain';

interface ToneProps {
  readonly tone: Tone;
  readonly children: ReactNode;
}

interface IconProps extends ToneProps {
  /** Replaces the tone's usual icon. */
  readonly icon?: ReactNode;
}

function renderIcon(tone: Tone): ReactNode {
  if (tone === 'good') return <CheckIcon />;
  return tone === 'critical' || tone === 'warning' ? <WarningIcon /> : null;
}

/** Renders an icon, by default the tone's, in a tinted circle, usually as the `lead` of an `Item`. */
export function Mark({ tone, children = renderIcon(tone) }: { tone: Tone; children?: ReactNode }) {
  return (
    <span className={classes.mark} data-tone={tone}>
      {children}
    </span>
  );
}

/** Renders a few words of state with an icon, such as "4s ago" or "1 failed". With `good`, only the icon is green. */
export function StatusText({ tone, icon = renderIcon(tone), children }: IconProps) {
  return (
    <span className={classes.status} data-tone={tone}>
      {icon}
      <span>{children}</span>
    </span>
  );
}

/** Renders a word or a count in a tinted pill, such as "2 critical". */
export function Badge({ tone, children }: ToneProps) {
  return (
    <span className={classes.badge} data-tone={tone}>
      {children}
    </span>
  );
}

/** Renders a sentence or two in a tinted box. */
export function Note({ tone, icon = renderIcon(tone) ?? <InfoIcon />, children }: IconProps) {
  return (
    <div className={classes.note} data-tone={tone}>
      {icon}
      <div>{children}</div>
    </div>
  );
}
