import { Button } from '@mantine/core';
import type { Me } from '@tocsin/api/access';
import { type ReactNode, useEffect } from 'react';
import { LoginDetails } from './login-details';
import logo from './logo.svg';
import classes from './login-screen.module.css';
import { signIn } from '../access/session';
import { signOut } from './sign-out';

/** Renders the screen for someone who has signed out, or whose login didn't work. */
export function LoginScreen({ provider }: { provider: string | null }) {
  return (
    <Frame title="Sign in to Tocsin" subtitle={location.host}>
      <Button variant="filled" size="md" fullWidth onClick={() => signIn(provider)}>
        {provider === null ? 'Try again' : 'Continue with single sign-on'}
      </Button>
      <p>
        {provider === null
          ? 'Tocsin got no valid login. Check your password, or open the address of your login proxy.'
          : `You will sign in at ${provider} and return to the screen that you opened.`}
      </p>
    </Frame>
  );
}

/** Renders the screen for someone who is signed in, but may not read. */
export function NoRoleScreen({ me }: { me: Me }) {
  const { login, via } = me;
  return (
    <Frame title="You have no access" subtitle={`Signed in as ${login}`}>
      <p>Ask an administrator for the role viewer or responder. If you have just joined a group, sign in again.</p>
      <LoginDetails me={me} />
      {via === 'openid' && (
        <Button size="md" fullWidth onClick={signOut}>
          Sign out
        </Button>
      )}
    </Frame>
  );
}

function Frame({ title, subtitle, children }: { title: string; subtitle: string; children: ReactNode }) {
  useEffect(() => {
    document.title = title;
  }, [title]);
  return (
    <main className={classes.screen}>
      <section>
        <img src={logo} alt="" width={64} height={64} />
        <h1>{title}</h1>
        <p>{subtitle}</p>
        {children}
      </section>
      <p>
        <b>Were you just paged?</b> The Acknowledge link in the notification works without signing in.
      </p>
    </main>
  );
}
