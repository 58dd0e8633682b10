import { hasRole } from '@tocsin/api/access';
import { type ReactNode, useEffect } from 'react';
import { useSharedValue } from '../browser/shared-value';
import { Loading } from '../components/states';
import { Toasts } from '../components/toast';
import { useLive } from '../live/use-live';
import { LoginScreen, NoRoleScreen } from './login-screen';
import { refreshSession, session } from '../access/session';

/** Roles change only with a reload of the access file. */
const REFRESH_MS = 60_000;

/** Renders `children` unless the user has to sign in first, or may not read. */
export function LoginGate({ children }: { children: ReactNode }) {
  const current = useSharedValue(session);
  // The notifier closes the event stream when the session ends, so a change of the connection is the time to ask.
  const isDisconnected = useLive().connection.phase === 'disconnected';
  useEffect(() => {
    void refreshSession();
    const timer = setInterval(() => void refreshSession(), REFRESH_MS);
    return () => clearInterval(timer);
  }, [isDisconnected]);

  if (current.kind === 'signing in') return <Loading>Signing in …</Loading>;
  if (current.kind === 'loading' || current.kind === 'unknown') return children;
  if (current.kind === 'known' && hasRole(current.me.roles, 'viewer')) return children;
  return (
    <>
      {current.kind === 'known' ? <NoRoleScreen me={current.me} /> : <LoginScreen provider={current.provider} />}
      <Toasts />
    </>
  );
}
