import { type Me, SIGN_IN_HEADER } from '@tocsin/api/access';
import { apiUrl } from '../api/request';
import { readStored, setSignedInPerson, writeStored } from '../browser/local-storage';
import { SharedValue } from '../browser/shared-value';

/** What the web UI knows about its user. */
export type Session =
  | { readonly kind: 'loading' }
  /** The notifier hasn't said who the user is, because it is unreachable or too old. */
  | { readonly kind: 'unknown' }
  | { readonly kind: 'known'; readonly me: Me }
  /** The browser is on its way to the login. */
  | { readonly kind: 'signing in' }
  /** `provider` is the host of the OpenID provider. It is null if a proxy or the browser asks for the login. */
  | { readonly kind: 'signed out'; readonly provider: string | null };

/** The current session, which `refreshSession` keeps up to date. */
export const session = new SharedValue<Session>({ kind: 'loading' });

/** Set after a sign-out. Otherwise the provider, which still knows the user, would sign them in again right away. */
export const SIGNED_OUT_KEY = 'tocsin.signedOut';
/** When this tab last went to the login by itself, epoch ms. */
const LAST_ATTEMPT_KEY = 'tocsin.signInAt';
/** A second 401 within this time means that the login doesn't work, so the tab waits for a click instead of looping. */
const ATTEMPT_INTERVAL_MS = 30_000;
const TIMEOUT_MS = 10_000;

/** Asks the notifier who the user is, and goes to the login after a 401. Never rejects. */
export async function refreshSession(): Promise<void> {
  try {
    const response = await fetch(apiUrl('tocsin/v1/me'), {
      redirect: 'manual',
      headers: { accept: 'application/json' },
      signal: AbortSignal.timeout(TIMEOUT_MS),
    });
    if (response.ok) return setKnown((await response.json()) as Me);
    const isSignedOut = response.status === 401 || response.type === 'opaqueredirect';
    if (isSignedOut) return handleSignedOut(response.headers.get(SIGN_IN_HEADER));
  } catch {
    // The connection banner reports that the notifier is unreachable.
  }
  if (session.get().kind === 'loading') session.set({ kind: 'unknown' });
}

function setKnown(me: Me): void {
  const known: Session = { kind: 'known', me };
  if (JSON.stringify(known) === JSON.stringify(session.get())) return;
  if (me.via === 'openid') writeStored(SIGNED_OUT_KEY, null);
  setSignedInPerson(me.person);
  session.set(known);
}

/** Goes to the login if Tocsin knows of one and this tab hasn't just tried it. Otherwise, shows the login screen. */
function handleSignedOut(provider: string | null): void {
  const before = session.get();
  if (before.kind === 'signing in' || before.kind === 'signed out') return;
  const wasProxied = before.kind === 'known' && before.me.via === 'proxy';
  if (provider !== null || wasProxied) {
    if (readStored(SIGNED_OUT_KEY) === null && claimAttempt()) return signIn(provider);
  } else if (before.kind === 'known') {
    // Tocsin knows of no login to go to. The alerts stay on the screen, below a banner that says what to do.
    return;
  }
  session.set({ kind: 'signed out', provider });
}

/** Returns whether this tab may go to the login by itself now, and notes that it does. */
function claimAttempt(): boolean {
  try {
    if (Math.abs(Date.now() - Number(sessionStorage.getItem(LAST_ATTEMPT_KEY))) < ATTEMPT_INTERVAL_MS) return false;
    sessionStorage.setItem(LAST_ATTEMPT_KEY, String(Date.now()));
    return true;
  } catch {
    return false;
  }
}

/** Goes to the login, which returns to the current screen. Without a provider, a reload brings up the proxy's login. */
export function signIn(provider: string | null): void {
  session.set({ kind: 'signing in' });
  if (provider === null) location.reload();
  else location.replace(apiUrl(`../login?next=${encodeURIComponent(location.hash)}`));
}
