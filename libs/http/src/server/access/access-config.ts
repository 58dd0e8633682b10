import { type Grant, hasRole, type LoginMethod, type ReceivedClaims, type Role, ROLES } from '@tocsin/api/access';
import type { Matcher } from '@tocsin/labels/matchers/matcher';
import type { Identity, SilenceLimits } from './identity';

/** The content of `--access.file`. */
export interface AccessConfig {
  /** Null if Tocsin doesn't trust the headers of any proxy. */
  readonly proxy: ProxyConfig | null;
  /** Null if Tocsin doesn't sign people in itself. */
  readonly openId: OpenIdConfig | null;
  /** The keys are SHA-256 hashes in lowercase hexadecimal. Several tokens may have the same name. */
  readonly tokenNamesByHash: ReadonlyMap<string, string>;
  /** The roles of requests without a login. */
  readonly anonymous: readonly Role[];
  readonly rules: readonly RoleRule[];
  readonly silenceLimits: SilenceLimits | null;
}

/** The `proxy` section. */
export interface ProxyConfig {
  /** The proxy's addresses and networks, as written. */
  readonly from: readonly string[];
  /** In lowercase. */
  readonly userHeader: string;
  /** In lowercase. Null if the proxy sends no groups. */
  readonly groupsHeader: string | null;
}

/** The `openid` section. */
export interface OpenIdConfig {
  readonly issuer: string;
  readonly clientId: string;
  /** Relative to the access file. */
  readonly clientSecretFile: string;
  readonly userClaim: string;
  /** A name, or a path such as `realm_access.roles`. */
  readonly groupsClaim: string;
  /** Whether `email` is accepted as the login even if `email_verified` is false. */
  readonly allowsUnverifiedEmail: boolean;
  /** Null for the default, which depends on what the provider supports. */
  readonly scopes: readonly string[] | null;
}

/** An entry of `roles`. */
export interface RoleRule extends Grant {
  /** Null if the role applies to all alerts. */
  readonly only: readonly Matcher[] | null;
}

/** Who a client has proved to be. */
export interface Login {
  readonly name: string;
  readonly via: Exclude<LoginMethod, 'link'>;
  /** Empty for programs. */
  readonly groups: readonly string[];
  /** Absent for programs. */
  readonly received?: ReceivedClaims | undefined;
}

/** The login of a request without credentials. */
export const NO_LOGIN: Login = { name: '', via: 'anonymous', groups: [] };

/** Long enough for any email address. Source: RFC 5321. */
const MAX_LOGIN_LENGTH = 254;

/** Returns whether a name from a proxy or provider is safe to show. A line break could forge a line of a notification. */
export function isValidLogin(name: string): boolean {
  return name !== '' && name.length <= MAX_LOGIN_LENGTH && !/[\p{Cc}\u2028\u2029]/u.test(name);
}

/**
 * Returns the form in which logins are compared. Case doesn't matter in an email address, but it does in other logins,
 * which may be opaque IDs. Only ASCII letters are converted, because the Kelvin sign would otherwise become a `k`.
 */
export function toComparableLogin(name: string): string {
  return name.includes('@') ? name.replace(/[A-Z]/g, (letter) => letter.toLowerCase()) : name;
}

/** Returns the groups that have a role. */
export function listNamedGroups({ rules }: Pick<AccessConfig, 'rules'>): Set<string> {
  return new Set(rules.filter(({ subject }) => subject === 'group').map(({ name }) => name));
}

/**
 * Returns a login's identity, which combines all matching entries of `roles`. `findPerson` returns the login's name in
 * the on-call file, or null.
 */
export function buildIdentity(
  config: AccessConfig,
  login: Login,
  findPerson: (login: string) => string | null,
): Identity {
  const { name, via, received } = login;
  const rules = findRules(config, login);
  const grants = via === 'anonymous' ? config.anonymous.map((role) => ({ role, only: null })) : rules;
  const roles = ROLES.filter((role) => grants.some((grant) => grant.role === role));
  return {
    login: name,
    via,
    person: isPerson(login) ? (findPerson(name) ?? name) : null,
    roles,
    only: combineOnly(grants),
    silenceLimits: roles.includes('admin') ? null : config.silenceLimits,
    grants: rules,
    received,
  };
}

/** Returns the entries of `roles` that apply to a login, in the file's order. */
export function findRules({ rules }: Pick<AccessConfig, 'rules'>, login: Login): RoleRule[] {
  return rules.filter((rule) => appliesTo(rule, login));
}

/** Returns the `only` of each entry that lets someone respond. Null if there is no such entry, or one has no limit. */
function combineOnly(grants: readonly Pick<RoleRule, 'role' | 'only'>[]): Identity['only'] {
  const limits = grants.filter(({ role }) => hasRole([role], 'responder')).map(({ only }) => only);
  if (limits.length === 0 || limits.includes(null)) return null;
  return limits.filter((only) => only !== null);
}

function isPerson({ via }: Login): boolean {
  return via === 'openid' || via === 'proxy';
}

function appliesTo({ subject, name }: RoleRule, login: Login): boolean {
  switch (subject) {
    case 'user':
      return isPerson(login) && matchesPattern(toComparableLogin(name), toComparableLogin(login.name));
    case 'group':
      return login.groups.includes(name);
    case 'token':
    case 'basic_auth':
      return login.via === subject && login.name === name;
  }
}

/** Returns whether a pattern, in which `*` stands for any text, matches the whole name. */
function matchesPattern(pattern: string, name: string): boolean {
  const [first = '', ...middle] = pattern.split('*');
  const last = middle.pop();
  if (last === undefined) return pattern === name;
  if (!name.startsWith(first)) return false;
  let end = first.length;
  for (const part of middle) {
    const at = name.indexOf(part, end);
    if (at === -1) return false;
    end = at + part.length;
  }
  return name.slice(end).endsWith(last);
}
