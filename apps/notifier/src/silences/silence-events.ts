import type { SilenceDetail } from '@tocsin/api/timeline';
import { matchersText } from '@tocsin/labels/matchers/matcher';
import type { TimelineEvent } from '../timeline/timeline-event';
import type { Silence } from './silence';

/** `replaced` describes the new silence; `replaces` is the id of the old one. */
export type SilenceAction =
  | { kind: 'created' }
  | { kind: 'updated' }
  | { kind: 'replaced'; replaces: string }
  | { kind: 'expired'; because?: SilenceDetail['because'] };

export function silenceEvent(action: SilenceAction, silence: Silence, nowMs: number): TimelineEvent {
  const matchers = silenceText(silence);
  const { id, createdBy, changedBy, comment, startsAtMs, endsAtMs } = silence;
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
      ...(changedBy !== undefined && { changedBy }),
      ...(action.kind === 'expired' && action.because && { because: action.because }),
      comment,
      startsAtMs,
      endsAtMs,
    } satisfies SilenceDetail,
  };
}

function messageOf(action: SilenceAction, { createdBy, changedBy, comment }: Silence, matchers: string): string {
  const created = `created${createdBy === '' ? '' : ` by ${createdBy}`}: ${comment}`;
  const by = changedBy === undefined ? '' : ` by ${changedBy}`;
  if (action.kind === 'created') return `silence ${matchers} ${created}`;
  if (action.kind === 'replaced')
    return `silence ${matchers} ${created} (replaces ${action.replaces}${by && `, changed${by}`})`;
  const why = action.kind === 'expired' && action.because === 'resolved' ? ', because its alerts have resolved' : '';
  return `silence ${matchers} ${action.kind}${by}${why} (${created})`;
}

/** `{a="1"} or {b="2"}` for two sets. */
function silenceText({ matcherSets }: Silence): string {
  return matcherSets.map((set) => matchersText(set)).join(' or ');
}
