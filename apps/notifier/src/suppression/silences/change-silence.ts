import { describeAuthor, isUntilResolved } from '@tocsin/api/silences';
import type { SilenceDetail } from '@tocsin/api/timeline';
import { hasEntries } from '@tocsin/common/records';
import type { TimeAhead } from '@tocsin/common/time/set-back';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import type { TimelineEvent } from '../../storage/timeline/timeline-event';
import { hasSameMatchers, type Silence, getSilenceState, type StoredSilence } from './silence';

/** A silence as sent by a client. The id is empty for a new one. */
export type SilenceDraft = Omit<Silence, 'updatedAtMs' | 'changedBy'>;

/** The effect of a request to save a silence: it creates a silence, updates one in place, or replaces one. */
export type SilencePlan =
  | { readonly kind: 'created'; readonly silence: Silence }
  | { readonly kind: 'updated'; readonly silence: Silence }
  /**
   * The request changes the matchers or a time that has already passed, so the silence gets a new ID. `expired` is the
   * old silence after expiring it, or null if it had already expired.
   */
  | {
      readonly kind: 'replaced';
      readonly silence: Silence;
      readonly replaces: string;
      readonly expired: Silence | null;
    };

/** How far the clock of a client may be ahead, ms. */
const MAX_CLOCK_DIFFERENCE_MS = 10_000;

/**
 * Decides whether a silence that a client sent (`draft`) creates, updates, or replaces a silence. Source:
 * Alertmanager's `Silences.Set`.
 *
 * `known` is the stored silence with the same ID, `newId` is the ID to use for a new silence, and `by` is the user who
 * sent the request, if known.
 */
export function planSilence(
  draft: SilenceDraft,
  known: StoredSilence | null,
  newId: string,
  nowMs: number,
  by?: string,
): SilencePlan {
  // Many clients resend the creator's name even if someone else changes the silence.
  const changedBy = by ?? (draft.createdBy === known?.createdBy ? undefined : draft.createdBy);
  if (known !== null && isInPlaceUpdate(known, draft, nowMs)) {
    const annotations = annotationsAfter(known, draft);
    // `login` identifies the author, so it changes only with `createdBy`. `changedBy` names whoever edits the silence.
    const { login } = draft.createdBy === known.createdBy ? known : draft;
    // A field that the draft lacks stays, such as one of a newer version. To clear it, a draft sets it to `undefined`.
    const { version: _, changedBy: __, ...kept } = known;
    return {
      kind: 'updated',
      silence: {
        ...kept,
        ...draft,
        login,
        annotations,
        updatedAtMs: nowMs,
        ...(changedBy !== undefined && { changedBy }),
      },
    };
  }
  const startsAtMs = Math.max(draft.startsAtMs, nowMs);
  const silence = { ...draft, id: newId, startsAtMs, updatedAtMs: nowMs };
  if (known === null) return { kind: 'created', silence };
  const replacement = { ...silence, ...(changedBy !== undefined && { changedBy }) };
  return {
    kind: 'replaced',
    silence: replacement,
    replaces: known.id,
    expired: expireSilence(known, nowMs, changedBy),
  };
}

/**
 * Detects whether a request (`draft`) is a retry of the request that created the silence `created`. If so, returns the
 * request as an update of that silence, and otherwise null. The start times may differ, because commands such as
 * `amtool silence add` use the current time.
 */
export function toRetryUpdate(draft: SilenceDraft, created: Silence, nowMs: number): SilenceDraft | null {
  const { id, matcherSets, startsAtMs, createdBy, comment } = created;
  if (getSilenceState(created, nowMs) === 'expired' || createdBy !== draft.createdBy || comment !== draft.comment)
    return null;
  const startsNow = Math.max(startsAtMs, draft.startsAtMs) <= nowMs + MAX_CLOCK_DIFFERENCE_MS;
  if (!startsNow && startsAtMs !== draft.startsAtMs) return null;
  return hasSameMatchers(matcherSets, draft.matcherSets) ? { ...draft, id, startsAtMs } : null;
}

/**
 * Returns the silence expired at `nowMs`, or null if it had already expired. `changedBy` is who expires it, if known.
 * Source: Alertmanager's `Silences.expire`.
 */
export function expireSilence(silence: StoredSilence, nowMs: number, changedBy?: string): Silence | null {
  if (getSilenceState(silence, nowMs) === 'expired') return null;
  const { version: _, changedBy: __, ...rest } = silence;
  const startsAtMs = Math.min(rest.startsAtMs, nowMs);
  return { ...rest, startsAtMs, endsAtMs: nowMs, updatedAtMs: nowMs, ...(changedBy !== undefined && { changedBy }) };
}

/**
 * Corrects the times of a silence that was changed while the clock was ahead. A silence that started during that period
 * is moved back and keeps its duration. Start and end times that a user chose explicitly are left unchanged.
 */
export function correctSilence(silence: Silence, { fromMs, byMs }: TimeAhead): Silence {
  const { startsAtMs, endsAtMs, updatedAtMs } = silence;
  const isByClock = (ms: number): boolean => ms >= fromMs && ms <= updatedAtMs;
  const hasBegun = isByClock(startsAtMs);
  return {
    ...silence,
    startsAtMs: hasBegun ? startsAtMs - byMs : startsAtMs,
    endsAtMs: hasBegun || isByClock(endsAtMs) ? endsAtMs - byMs : endsAtMs,
    updatedAtMs: updatedAtMs - byMs,
  };
}

/**
 * Returns a silence's annotations after an update.
 *
 * An annotation marks a silence as lasting until its alerts resolve, but older clients such as amtool 0.25 omit
 * annotations. Such a silence keeps its annotations unless the update changes its end time. Otherwise, editing the
 * comment would turn it into an ordinary silence.
 */
function annotationsAfter(known: Silence, { annotations, endsAtMs }: SilenceDraft): Silence['annotations'] {
  const isEndUnchanged = toSeconds(endsAtMs) === toSeconds(known.endsAtMs);
  const isLeftOut = !hasEntries(annotations);
  return isLeftOut && isEndUnchanged && isUntilResolved(known) ? known.annotations : annotations;
}

/**
 * Returns whether an update (`draft`) leaves the matchers and the past unchanged, so that the silence can keep its ID.
 */
function isInPlaceUpdate(known: Silence, draft: SilenceDraft, nowMs: number): boolean {
  if (getSilenceState(known, nowMs) === 'expired' || !hasSameMatchers(known.matcherSets, draft.matcherSets))
    return false;
  if (known.startsAtMs > nowMs) return draft.startsAtMs >= nowMs;
  return toSeconds(known.startsAtMs) === toSeconds(draft.startsAtMs) && draft.endsAtMs >= nowMs;
}

function toSeconds(ms: number): number {
  return Math.floor(ms / 1_000);
}

/** `replaced` describes the new silence; `replaces` is the id of the old one. */
type SilenceAction =
  | { kind: 'created' }
  | { kind: 'updated' }
  | { kind: 'replaced'; replaces: string }
  | { kind: 'expired'; because?: SilenceDetail['because'] };

/** Builds the timeline event for a change to a silence. */
export function buildSilenceEvent(action: SilenceAction, silence: Silence, nowMs: number): TimelineEvent {
  const matchers = silenceText(silence);
  const { id, createdBy, login, changedBy, comment, startsAtMs, endsAtMs } = silence;
  return {
    atMs: nowMs,
    kind: 'silence',
    message: describeAction(action, silence, matchers),
    detail: {
      action: action.kind,
      id,
      ...(action.kind === 'replaced' ? { replaces: action.replaces } : {}),
      matchers,
      createdBy,
      ...(login !== undefined && { login }),
      ...(changedBy !== undefined && { changedBy }),
      ...(action.kind === 'expired' && action.because && { because: action.because }),
      comment,
      startsAtMs,
      endsAtMs,
    } satisfies SilenceDetail,
  };
}

function describeAction(action: SilenceAction, silence: Silence, matchers: string): string {
  const { changedBy, comment } = silence;
  const author = describeAuthor(silence);
  const created = `created${author === '' ? '' : ` by ${author}`}: ${comment}`;
  const by = changedBy === undefined ? '' : ` by ${changedBy}`;
  if (action.kind === 'created') return `silence ${matchers} ${created}`;
  if (action.kind === 'replaced')
    return `silence ${matchers} ${created} (replaces ${action.replaces}${by && `, changed${by}`})`;
  const why = action.kind === 'expired' && action.because === 'resolved' ? ', because its alerts have ended' : '';
  return `silence ${matchers} ${action.kind}${by}${why} (${created})`;
}

/** Formats the matcher sets, such as `{a="1"} or {b="2"}`. */
function silenceText({ matcherSets }: Silence): string {
  return matcherSets.map(formatMatchers).join(' or ');
}
