import { getErrorMessage, requestChange } from '../api/request';
import { writeStored } from '../browser/local-storage';
import { showFailure } from '../components/toast';
import { refreshSession, session, SIGNED_OUT_KEY } from '../access/session';

/** Ends the session, and reloads the web UI so that no data stays in its memory. */
export function signOut(): void {
  writeStored(SIGNED_OUT_KEY, true);
  requestChange('../logout', 'POST').then(() => location.reload(), reportFailure);
}

/** Says how far the sign-out got. If the notifier received the request, it has deleted the cookie despite the error. */
async function reportFailure(error: unknown): Promise<void> {
  await refreshSession();
  const current = session.get();
  const isSignedIn = current.kind === 'known' && current.me.via === 'openid';
  const outcome = isSignedIn
    ? 'You are still signed in'
    : 'You are signed out in this browser, but Tocsin could not end the session on the server';
  showFailure('sign out', `${outcome}: ${getErrorMessage(error)}`);
}
