import { isValidLogin, type OpenIdConfig } from '@tocsin/http/server/access/access-config';
import { quote } from '@tocsin/go/text/quote';

/** The claims of an ID token or a userinfo response, by name. */
export type Claims = Readonly<Record<string, unknown>>;

type ClaimNames = Pick<OpenIdConfig, 'userClaim' | 'groupsClaim'>;

/** The person that a provider's claims describe, or why they can't sign in. */
export type ClaimedPerson =
  | { readonly ok: true; readonly login: string; readonly groups: readonly string[] }
  | { readonly ok: false; readonly reason: string };

/** Returns whether an ID token lacks a claim that determines the login or its roles. */
export function lacksClaims(idToken: Claims, { userClaim, groupsClaim }: ClaimNames, needsGroups: boolean): boolean {
  const needed = [userClaim];
  if (userClaim === 'email') needed.push('email_verified');
  if (needsGroups) needed.push(groupsClaim);
  return needed.some((name) => idToken[name] == null);
}

/** Reads the login and the groups. `userInfo` fills in what the ID token lacks. */
export function readPerson(idToken: Claims, userInfo: Claims, { userClaim, groupsClaim }: ClaimNames): ClaimedPerson {
  const login = idToken[userClaim] ?? userInfo[userClaim];
  if (typeof login !== 'string' || !isValidLogin(login)) {
    return { ok: false, reason: `the provider sent no usable claim ${quote(userClaim)}; check user_claim and scopes` };
  }
  // Amazon Cognito sends the value as a string.
  const isUnverified = [idToken, userInfo].some((claims) => String(claims['email_verified']) === 'false');
  if (userClaim === 'email' && isUnverified) {
    return { ok: false, reason: `the provider has not verified the email address ${login}` };
  }
  // Some providers send a single group without a list.
  const groups = [idToken[groupsClaim] ?? userInfo[groupsClaim]].flat();
  return { ok: true, login, groups: groups.filter((group) => typeof group === 'string') };
}

/** Returns the scopes to ask for. Some providers need the scope `groups`, and others reject it. */
export function chooseScopes(configured: OpenIdConfig['scopes'], supported: readonly string[] = []): string {
  const byDefault = supported.includes('groups') ? ['email', 'profile', 'groups'] : ['email', 'profile'];
  return [...new Set(['openid', ...(configured ?? byDefault)])].join(' ');
}
