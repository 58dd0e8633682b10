import { getErrorMessage, requestChange } from '../api/request.client';
import { writeStored } from '../browser/local-storage.client';
import { showFailure } from '../components/toast';
import { SIGNED_OUT_KEY } from '../access/session.client';

/** Ends the session, and reloads the web UI so that no data stays in its memory. */
export function signOut(): void {
  writeStored(SIGNED_OUT_KEY, true);
  requestChange('../logout', 'POST').then(
    () => location.reload(),
    (error: unknown) => showFailure('sign out', `You are still signed in: ${getErrorMessage(error)}`),
  );
}
