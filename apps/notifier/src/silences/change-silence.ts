import { describeAuthor, isUntilResolved } from '@tocsin/api/silences';
import type { SilenceDetail } from '@tocsin/api/timeline';
import type { TimeAhead } from '@tocsin/common/time/set-back';
import { formatMatchers } from '@tocsin/labels/matchers/matcher';
import type { TimelineEvent } from '../timeline/timeline-event';
import { hasSameMatchers, type Silence, silenceState, type StoredSilence } from './silence';

/** A silence as sent by a client. The id is empty for a new one. */
export type SilenceDraft = Omit<Silence, 'updatedAtMs' | 'changedBy'>;

export type SilencePlan =
  | { readonly kind: 'created'; readonly silence: Silence }
  | { readonly kind: 'updated'; readonly silence: Silence }
  /** By a silence with a new id, because the draft changes the past or the matchers. `expired`: the old silence, expired now;
   *  null if it had expired before. */
  | {
      readonly kind: 'replaced';
      readonly silence: Silence;
      readonly replaces: string;
      readonly expired: Silence | null;
    };

/** How far the clock of a client may be ahead, ms. */
const MAX_CLOCK_DIFFERENCE_MS = 10_000;

/**
 * Decides whether a draft creates, updates or replaces a silence. Source: Alertmanager `Silences.Set`.
 *
 * `known` is the silence with the id of the draft; `newId` is the id for a new silence. `by`: who sent the draft, if known.
 */
export function planSilence(
  draft: SilenceDraft,
  known: StoredSilence | null,
  newId: string,
  nowMs: number,
  by?: string,
): SilencePlan {
  // Many clients send the name of the creator again, also if somebody else changes the silence.
  const changedBy = by ?? (draft.createdBy === known?.createdBy ? undefined : draft.createdBy);
  if (known !== null && isUpdate(known, draft, nowMs)) {
    const annotations = annotationsAfter(known, draft);
    // The login stays with the author that it vouches for. `changedBy` names whoever edits the silence.
    const { login } = draft.createdBy === known.createdBy ? known : draft;
    return {
      kind: 'updated',
      silence: { ...draft, login, annotations, updatedAtMs: nowMs, ...(changedBy !== undefined && { changedBy }) },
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
 * The draft as an update of `created`, if a client repeats the request that created it; otherwise null. Commands such as
 * `amtool silence add` start each silence now, so the times differ.
 */
export function asRepetition(draft: SilenceDraft, created: Silence, nowMs: number): SilenceDraft | null {
  const { id, matcherSets, startsAtMs, createdBy, comment } = created;
  if (silenceState(created, nowMs) === 'expired' || createdBy !== draft.createdBy || comment !== draft.comment)
    return null;
  const startsNow = Math.max(startsAtMs, draft.startsAtMs) <= nowMs + MAX_CLOCK_DIFFERENCE_MS;
  if (!startsNow && startsAtMs !== draft.startsAtMs) return null;
  return hasSameMatchers(matcherSets, draft.matcherSets) ? { ...draft, id, startsAtMs } : null;
}

/** The silence, expired now; null if it had expired before. `changedBy`: who expires it, if known. Source: Alertmanager
 *  `Silences.expire`. */
export function expireSilence(silence: StoredSilence, nowMs: number, changedBy?: string): Silence | null {
  if (silenceState(silence, nowMs) === 'expired') return null;
  const { version: _, changedBy: __, ...rest } = silence;
  const startsAtMs = Math.min(rest.startsAtMs, nowMs);
  return { ...rest, startsAtMs, endsAtMs: nowMs, updatedAtMs: nowMs, ...(changedBy !== undefined && { changedBy }) };
}

/** A silence that was changed while the clock was ahead, with the times that a right clock would have given it. If it began then, it keeps
 *  its length. Other times that a user chose stay. */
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

/** Older clients, such as amtool 0.25, leave out annotations. Then a silence until resolved stays one, unless its end is changed:
 *  otherwise a new comment would make it last until its latest end. */
function annotationsAfter(known: Silence, { annotations, endsAtMs }: SilenceDraft): Silence['annotations'] {
  const isEndUnchanged = secondsOf(endsAtMs) === secondsOf(known.endsAtMs);
  const isLeftOut = Object.keys(annotations).length === 0;
  return isLeftOut && isEndUnchanged && isUntilResolved(known) ? known.annotations : annotations;
}

/** Whether the draft changes only the future of the silence. */
export function isUpdate(known: Silence, draft: SilenceDraft, nowMs: number): boolean {
  if (silenceState(known, nowMs) === 'expired' || !hasSameMatchers(known.matcherSets, draft.matcherSets)) return false;
  if (known.startsAtMs > nowMs) return draft.startsAtMs >= nowMs;
  return secondsOf(known.startsAtMs) === secondsOf(draft.startsAtMs) && draft.endsAtMs >= nowMs;
}

function secondsOf(ms: number): number {
  return Math.floor(ms / 1_000);
}

/** `replaced` describes the new silence; `replaces` is the id of the old one. */
type SilenceAction =
  | { kind: 'created' }
  | { kind: 'updated' }
  | { kind: 'replaced'; replaces: string }
  | { kind: 'expired'; because?: SilenceDetail['because'] };

export function silenceEvent(action: SilenceAction, silence: Silence, nowMs: number): TimelineEvent {
  const matchers = silenceText(silence);
  const { id, createdBy, login, changedBy, comment, startsAtMs, endsAtMs } = silence;
  return {
    atMs: nowMs,
    kind: 'silence',
    message: messageOf(action, silence, matchers),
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

function messageOf(action: SilenceAction, silence: Silence, matchers: string): string {
  const { changedBy, comment } = silence;
  const author = describeAuthor(silence);
  const created = `created${author === '' ? '' : ` by ${author}`}: ${comment}`;
  const by = changedBy === undefined ? '' : ` by ${changedBy}`;
  if (action.kind === 'created') return `silence ${matchers} ${created}`;
  if (action.kind === 'replaced')
    return `silence ${matchers} ${created} (replaces ${action.replaces}${by && `, changed${by}`})`;
  const why = action.kind === 'expired' && action.because === 'resolved' ? ', because its alerts have resolved' : '';
  return `silence ${matchers} ${action.kind}${by}${why} (${created})`;
}

/** `{a="1"} or {b="2"}` for two sets. */
function silenceText({ matcherSets }: Silence): string {
  return matcherSets.map((set) => formatMatchers(set)).join(' or ');
}
