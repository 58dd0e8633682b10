import { hasRole, type Me } from '@tocsin/api/access';
import { useApi } from '../api/request.client';
import { IS_SHADOW } from '../shadow/shadow.client';

/** What the user may do. The notifier enforces it; the web UI only leaves out what would be rejected. */
export interface Access {
  /** Null until the notifier has responded. */
  readonly me: Me | null;
  /** The signed-in person, whose name replaces any that they could type. Null if forms have to ask for a name. */
  readonly person: string | null;
  /** Whether the user may silence, acknowledge, retry, dismiss, and make other changes of a responder. */
  readonly mayRespond: boolean;
  /** Whether the user may reload, send test notifications, and read the audit log. */
  readonly isAdmin: boolean;
}

export const ME_PATH = 'tocsin/v1/me';

/** Roles change only with a reload of the access file. */
const REFRESH_MS = 60_000;

/** Returns what the user may do, which is nothing until the notifier has responded. */
export function useAccess(): Access {
  const { data: me = null } = useApi<Me>(ME_PATH, { staleTime: REFRESH_MS, refetchInterval: REFRESH_MS });
  // A shadow rejects every change, whoever makes it.
  const roles = IS_SHADOW ? [] : (me?.roles ?? []);
  return { me, person: me?.person ?? null, mayRespond: hasRole(roles, 'responder'), isAdmin: hasRole(roles, 'admin') };
}
