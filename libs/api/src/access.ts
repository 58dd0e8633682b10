import type { HistoryStart } from './timeline';
/** The roles, from the one that may do the least to the one that may do everything. */
export const ROLES = ['viewer', 'sender', 'responder', 'admin'] as const;

export type Role = (typeof ROLES)[number];

/** The roles whose rights each role has. */
const INCLUDED_ROLES: Readonly<Record<Role, readonly Role[]>> = {
  viewer: ['viewer'],
  sender: ['sender'],
  responder: ['viewer', 'responder'],
  admin: ROLES,
};

/** Returns whether someone with these roles has the rights of the role `needed`. */
export function hasRole(roles: readonly Role[], needed: Role): boolean {
  return roles.some((role) => INCLUDED_ROLES[role].includes(needed));
}

/**
 * How a client proved who it is. People come through `openid` or a `proxy`, and programs with a `token` or with
 * `basic_auth`. A `link` is a signed link or a chat button in a notification.
 */
export type LoginMethod = 'openid' | 'proxy' | 'token' | 'basic_auth' | 'link' | 'anonymous';

/** The header of a 401 that names the host of the OpenID provider, if people can sign in at `/login`. */
export const SIGN_IN_HEADER = 'Tocsin-Sign-In';

/** The response to `GET /api/tocsin/v1/me`. */
export interface Me {
  /** The user's login, or the name of the token. Empty without a login. */
  readonly login: string;
  readonly via: LoginMethod;
  /**
   * The name under which a person's changes are stored: their name in the on-call file, or else their login. Null for
   * programs and without a login, in which case the client sends a name.
   */
  readonly person: string | null;
  /** Without `--access.file`, everyone is an `admin`. */
  readonly roles: readonly Role[];
  /**
   * The alerts that the user may silence and acknowledge: those that match all matchers of one of these lists. Null if
   * there is no such limit.
   */
  readonly only: readonly (readonly OnlyMatcher[])[] | null;
  /** The host of the OpenID provider. Null if people can't sign in at `/login`. */
  readonly provider: string | null;
  /** The entries of `roles` in the access file that apply to the user, in the file's order. */
  readonly grants: readonly Grant[];
  /** The claims and groups that the provider or the proxy sent. Null for programs and without a login. */
  readonly received: ReceivedClaims | null;
}

/** An entry of `roles` in the access file. */
export interface Grant {
  /** The line of the access file, starting at 1. */
  readonly line: number;
  readonly role: Role;
  readonly subject: 'user' | 'group' | 'token' | 'basic_auth';
  /** The subject's name as written in the file. In the name of a `user`, `*` stands for any text. */
  readonly name: string;
}

/** The claims and groups that arrived with a login, for troubleshooting only. A shortened list ends with `…`. */
export interface ReceivedClaims {
  /** The names of the claims, without their values. Empty for a proxy. */
  readonly claims: readonly string[];
  /** The groups that arrived, including those that the access file doesn't name. */
  readonly groups: readonly string[];
  /** Why `groups` is empty. Null if there are groups, or if the cause isn't visible. */
  readonly noGroupsReason: string | null;
}

/** Formats a grant, such as `admin from line 7 (group sre)`. */
export function formatGrant({ role, line, subject, name }: Grant): string {
  return `${role} from line ${line} (${subject} ${name})`;
}

/** A matcher of `only` in the access file. */
export interface OnlyMatcher {
  readonly name: string;
  readonly op: '=' | '!=' | '=~' | '!~';
  readonly value: string;
}

/** What was changed. A feature that lets people change something adds its actions here. */
export type AuditAction =
  | 'sign-in'
  | 'sign-out'
  | 'silence.create'
  | 'silence.update'
  | 'silence.expire'
  | 'acknowledge'
  | 'unacknowledge'
  | 'override.create'
  | 'override.expire'
  | 'reassign'
  | 'retry'
  | 'dismiss'
  | 'test'
  | 'reload'
  | 'sender.forget'
  | 'backup'
  | 'links.revoke'
  | 'wipe';

/** A change by a person, a program, or a link. */
export interface AuditEntry {
  /** RFC 3339. */
  readonly at: string;
  /** For a link, the receiver that got it. Empty without a login. */
  readonly login: string;
  readonly via: LoginMethod;
  readonly action: AuditAction;
  /** The ID or name of what was changed. Absent if the action has no object. */
  readonly id?: string;
  /** One line that describes the change. */
  readonly summary: string;
  /** The two parts of `summary`, if the request gave a name other than its login. No one has verified that name. */
  readonly given?: { readonly name: string; readonly change: string };
}

/** The response to `GET /api/tocsin/v1/audit`. */
export interface AuditEntries extends HistoryStart {
  /** Newest first. */
  readonly entries: readonly AuditEntry[];
  /** Whether older entries match, too. To get them, pass the `at` of the last entry as `to`. */
  readonly hasMore: boolean;
  /** How long entries are kept. Source: `--audit.retention`. */
  readonly retentionMs: number;
}
