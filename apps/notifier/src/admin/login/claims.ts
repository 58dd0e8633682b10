import type { ReceivedClaims } from '@tocsin/api/access';
import { unique } from '@tocsin/common/collections';
import { isRecord } from '@tocsin/common/json';
import type { ValueMap } from '@tocsin/go/maps';
import { quote } from '@tocsin/go/text/quote';
import { isValidLogin, type OpenIdConfig } from '@tocsin/http/server/access/access-config';

/** The claims of an ID token or a userinfo response, by name. */
export type Claims = ValueMap;

/** The result of a userinfo request. */
export interface UserInfo {
  /** Empty if there was no request, or if it failed. */
  readonly claims: Claims;
  /** Why the request failed, or null. */
  readonly error: string | null;
}

type ClaimSettings = Pick<OpenIdConfig, 'userClaim' | 'groupsClaim' | 'allowsUnverifiedEmail'>;

/** The person that a provider's claims describe, or why they can't sign in. */
export type ClaimedPerson =
  | { readonly ok: true; readonly login: string; readonly received: ReceivedClaims }
  | { readonly ok: false; readonly reason: string };

/** The claims that describe the token and not the person. Source: OpenID Connect Core 1.0, RFC 7519. */
const TOKEN_CLAIMS = new Set('acr amr at_hash aud auth_time azp exp iat iss jti nbf nonce sid typ'.split(' '));

/** How many levels of nested claims are listed. Keycloak's `resource_access.CLIENT.roles` has three. */
const MAX_LISTED_DEPTH = 3;

/** How many characters of each part of `ReceivedClaims` go into a cookie or a message. */
const SHORT_LENGTH = 350;

/** Returns whether an ID token lacks a claim that determines the login or its roles. */
export function lacksClaims(idToken: Claims, settings: ClaimSettings): boolean {
  const wanted = [settings.userClaim, settings.groupsClaim];
  if (needsVerifiedEmail(settings)) wanted.push('email_verified');
  return wanted.some((name) => findClaim(idToken, name) == null);
}

/**
 * Reads a person's login and groups from the ID token, and takes missing claims from `userInfo`. Returns
 * `{ ok: false, reason }` if there is no valid login, or if it is an unverified email address that the settings reject.
 */
export function readPerson(idToken: Claims, userInfo: UserInfo, settings: ClaimSettings): ClaimedPerson {
  const { userClaim, groupsClaim } = settings;
  const sources = [idToken, userInfo.claims];
  const find = (name: string): unknown => findClaim(idToken, name) ?? findClaim(userInfo.claims, name);
  const names = new Set(sources.flatMap((source) => listClaimNames(source, MAX_LISTED_DEPTH)));
  const claims = [...names].filter((name) => !TOKEN_CLAIMS.has(name)).sort();

  const login = find(userClaim);
  if (typeof login !== 'string' || !isValidLogin(login)) {
    const sent = shortenList(claims, SHORT_LENGTH).join(', ');
    const advice = userInfo.error === null ? 'check user_claim and scopes' : `userinfo failed: ${userInfo.error}`;
    return { ok: false, reason: `the provider sent no usable claim ${quote(userClaim)}, only ${sent}; ${advice}` };
  }
  // Amazon Cognito sends the value as a string, and a custom mapping may produce `False` or `0`.
  const isUnverified = sources.some((source) => !/^(?:true|1)$/i.test(String(source['email_verified'] ?? true)));
  if (isUnverified && needsVerifiedEmail(settings)) {
    const advice = 'verify it at the provider, or see allow_unverified_email in the access file';
    return { ok: false, reason: `the provider has not verified the email address ${login}; ${advice}` };
  }
  const value = find(groupsClaim);
  // Some providers send a single group without a list.
  const groups = unique([value].flat().filter((group) => typeof group === 'string'));
  const noGroupsReason = groups.length > 0 ? null : explainNoGroups(value, idToken, userInfo, groupsClaim);
  return { ok: true, login, received: { claims, groups, noGroupsReason } };
}

function needsVerifiedEmail({ userClaim, allowsUnverifiedEmail }: ClaimSettings): boolean {
  return userClaim === 'email' && !allowsUnverifiedEmail;
}

/**
 * Returns the claim at a path such as `realm_access.roles`, or undefined. A name may itself contain dots, as Auth0's
 * `https://example.com/groups` does.
 */
function findClaim(claims: unknown, path: string): unknown {
  if (!isRecord(claims)) return undefined;
  if (Object.hasOwn(claims, path)) return claims[path];
  const parents = Object.keys(claims).filter((name) => path.startsWith(`${name}.`));
  return parents.map((name) => findClaim(claims[name], path.slice(name.length + 1))).find((value) => value != null);
}

/** Lists the names of claims, with nested ones as the paths that `findClaim` takes. */
function listClaimNames(claims: Claims, depth: number): string[] {
  return Object.entries(claims).flatMap(([name, value]) => {
    const nested = isRecord(value) && depth > 1 ? listClaimNames(value, depth - 1) : [];
    return nested.length === 0 ? [name] : nested.map((child) => `${name}.${child}`);
  });
}

/** Explains why the `value` of the groups claim holds no group. */
function explainNoGroups(value: unknown, idToken: Claims, userInfo: UserInfo, groupsClaim: string): string {
  const claim = `claim ${quote(groupsClaim)}`;
  if (Array.isArray(value) && value.length === 0) return `the ${claim} is an empty list`;
  if (value != null) return `the ${claim} is not a list of names; check groups_claim`;
  // Source: Microsoft's ID token claims reference, "Groups overage claim".
  const isOverage = findClaim(idToken, `_claim_names.${groupsClaim}`) != null || idToken['hasgroups'] != null;
  if (isOverage) {
    return 'there are too many groups for the token (overage); make the provider send only the relevant groups';
  }
  if (userInfo.error !== null) return `the ID token has no ${claim}, and userinfo failed: ${userInfo.error}`;
  return `the provider sent no ${claim}; check groups_claim, scopes, and the client's settings at the provider`;
}

/** Shortens each part to about `maxLength` characters. The default suits a session cookie. */
export function shortenReceived(received: ReceivedClaims, maxLength = SHORT_LENGTH): ReceivedClaims {
  return {
    claims: shortenList(received.claims, maxLength),
    groups: shortenList(received.groups, maxLength),
    noGroupsReason: received.noGroupsReason?.slice(0, maxLength) ?? null,
  };
}

/** Returns the first names that fit into `maxLength` characters of JSON, followed by `…` if there are more. */
function shortenList(names: readonly string[], maxLength: number): readonly string[] {
  let length = 0;
  for (const [at, name] of names.entries()) {
    length += JSON.stringify(name).length + 1;
    if (length > maxLength) return [...names.slice(0, at), '…'];
  }
  return names;
}

/** Returns the scopes to ask for. Some providers need the scope `groups`, and others reject it. */
export function chooseScopes(configured: OpenIdConfig['scopes'], supported: readonly string[] = []): string {
  const byDefault = supported.includes('groups') ? ['email', 'profile', 'groups'] : ['email', 'profile'];
  return unique(['openid', ...(configured ?? byDefault)]).join(' ');
}
