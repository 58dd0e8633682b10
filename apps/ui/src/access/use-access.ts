import { hasRole, type Me } from '@tocsin/api/access';
import type { Labels } from '@tocsin/api/labels';
import type { Silence } from '@tocsin/api/silences';
import { matcherFromApi } from '@tocsin/labels/matchers/api-matcher';
import { useSharedValue } from '../browser/shared-value';
import { IS_SHADOW } from '../features/shadow/shadow';
import { coversAlert, coversSilence } from './only';
import { type Session, session } from './session';

/** What the user may do. The notifier enforces it; the web UI only leaves out what would be rejected. */
export interface Access {
  readonly isLoading: boolean;
  /** Null until the notifier has responded. */
  readonly me: Me | null;
  /** The signed-in person, whose name replaces any that they could type. Null if forms have to ask for a name. */
  readonly person: string | null;
  /** Whether the user may silence, acknowledge, retry, dismiss, and make other changes of a responder. */
  readonly mayRespond: boolean;
  /** Whether the user may reload, send test notifications, and read the audit log. */
  readonly isAdmin: boolean;
  /** Returns whether the user may acknowledge, reassign, or silence at least one of these alerts. */
  readonly mayActOn: (alerts: readonly { readonly labels: Labels }[]) => boolean;
  /** Returns whether the user may edit or expire a silence with these matchers. */
  readonly mayChangeSilence: (silence: Pick<Silence, 'matchers'>) => boolean;
}

/** Returns what the user may do, which is nothing until the notifier has responded. */
export function useAccess(): Access {
  return toAccess(useSharedValue(session));
}

/** Returns the same as `useAccess`, for event handlers. */
export function getAccess(): Access {
  return toAccess(session.get());
}

function toAccess(current: Session): Access {
  const me = current.kind === 'known' ? current.me : null;
  // One failed request must not keep someone who was paged from acknowledging.
  const granted = current.kind === 'unknown' ? (['responder'] as const) : (me?.roles ?? []);
  // A shadow rejects every change, whoever makes it.
  const roles = IS_SHADOW ? [] : granted;
  const mayRespond = hasRole(roles, 'responder');
  const only = me?.only ?? null;
  return {
    isLoading: current.kind === 'loading',
    me,
    person: me?.person ?? null,
    mayRespond,
    isAdmin: hasRole(roles, 'admin'),
    mayActOn: (alerts) => mayRespond && alerts.some(({ labels }) => coversAlert(only, labels)),
    mayChangeSilence: ({ matchers }) => mayRespond && coversSilence(only, matchers.map(matcherFromApi)),
  };
}
