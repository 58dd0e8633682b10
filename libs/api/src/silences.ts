import type { Labels } from './labels';

/** A silence of Alertmanager's API v2. Times are RFC 3339. */
export interface Silence {
  readonly id: string;
  readonly status: { readonly state: 'active' | 'pending' | 'expired' };
  /** An alert is silenced only if all of these matchers match it. */
  readonly matchers: readonly SilenceMatcher[];
  readonly startsAt: string;
  readonly endsAt: string;
  readonly updatedAt: string;
  /** The author, exactly as the client sent it. */
  readonly createdBy: string;
  /** The authenticated user who sent `createdBy`. Absent if Tocsin checked no password. Tocsin only. */
  readonly login?: string;
  /** Who last changed or expired the silence. Absent if no one has, or if the client gave no name. Tocsin only. */
  readonly changedBy?: string;
  readonly comment: string;
  readonly annotations?: Labels;
}

/**
 * Returns the author for display, such as `alice (user ops)`. The login is left out if it equals the author. Empty if
 * there is neither.
 */
export function describeAuthor({ createdBy, login }: { createdBy: string; login?: string | undefined }): string {
  if (login === undefined || login === createdBy) return createdBy;
  return createdBy === '' ? login : `${createdBy} (user ${login})`;
}

/**
 * The annotation that marks a silence as "until resolved": it expires as soon as no firing alert matches it, or at
 * `endsAt` at the latest.
 */
export const UNTIL_RESOLVED: Labels = { tocsin_until: 'resolved' };

/** The longest that an "until resolved" silence lasts, so that no alert stays silenced forever. */
export const MAX_UNTIL_RESOLVED_MS = 7 * 86_400_000;

/** Returns whether a silence has the `UNTIL_RESOLVED` annotation. */
export function isUntilResolved({ annotations = {} }: { readonly annotations?: Labels }): boolean {
  return annotations['tocsin_until'] === 'resolved';
}

/** The annotation that makes a silence recurring. Its value is five fields of cron, such as `0 2 * * tue`. */
export const REPEAT = 'tocsin_repeat';
/** The annotation with the time zone of `REPEAT`. Default: UTC. */
export const REPEAT_LOCATION = 'tocsin_repeat_location';
/** The annotation with the RFC 3339 time after which no occurrence begins. Default: no end. */
export const REPEAT_UNTIL = 'tocsin_repeat_until';
/** The annotations that an occurrence passes on to the next one when it begins. */
export const REPEAT_ANNOTATIONS: readonly string[] = [REPEAT, REPEAT_LOCATION, REPEAT_UNTIL];

/** The annotation with which `tocsin silence apply` marks its silences, as `NAME/ENTRY`. */
export const SOURCE = 'tocsin_source';

/** Returns whether a silence has the `REPEAT` annotation. An occurrence that has begun no longer has it. */
export function hasSchedule({ annotations }: { readonly annotations?: Labels }): boolean {
  return annotations?.[REPEAT] !== undefined;
}

export function omitSchedule(annotations: Labels): Labels {
  return Object.fromEntries(Object.entries(annotations).filter(([name]) => !REPEAT_ANNOTATIONS.includes(name)));
}

/** Returns the part of a silence's UUID that all occurrences of its series share: everything but the last group. */
export function getSeriesKey(id: string): string {
  return id.slice(0, 24);
}

/** A label matcher of a silence. `isRegex` and `isEqual` together select the operator: `=`, `!=`, `=~`, or `!~`. */
export interface SilenceMatcher {
  readonly name: string;
  readonly value: string;
  readonly isRegex: boolean;
  readonly isEqual: boolean;
}

/** Body of `POST /api/v2/silences`. Without an `id` it creates a silence. */
export type PostableSilence = Omit<Silence, 'id' | 'status' | 'updatedAt' | 'login' | 'changedBy'> & {
  readonly id?: string;
};

/** The response to `POST /api/v2/silences`. */
export interface SavedSilence {
  /** Differs from the ID in the request if the silence was replaced by a new one. */
  readonly silenceID: string;
  /** Reasons why the silence or the request may have no effect. Absent if there are none. Tocsin only. */
  readonly warnings?: readonly string[];
}

/**
 * The response to `GET /api/tocsin/v1/silence-matches`: maps each silence ID to the time (RFC 3339) at which the
 * silence last matched an alert. Silences that have never matched are left out.
 */
export type SilenceMatches = Readonly<Record<string, string>>;
