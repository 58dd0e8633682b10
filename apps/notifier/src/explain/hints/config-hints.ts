import type { ConfigState, FailedReload, UnloadedChange } from '@tocsin/api/reloads';
import { type Sentence, sentence } from '../sentence';

/** What the notifier and the evaluator have loaded. `evaluator` is null if there is none, or it didn't respond. */
export interface ConfigStates {
  readonly notifier: ConfigState;
  readonly evaluator: ConfigState | null;
}

/** Returns a sentence for each server that doesn't run what its files said at `atMs`, or now if that is null. */
export function describeStaleConfigs({ notifier, evaluator }: ConfigStates, atMs: number | null): Sentence[] {
  const hasHappened = ({ at }: { at?: string }): boolean =>
    atMs === null || (at !== undefined && Date.parse(at) <= atMs);
  return [notifier, evaluator].flatMap((state) => {
    if (state === null) return [];
    const { failure, changes, loadedAt } = state;
    const inEffect = sentence`the configuration from ${toTime(loadedAt)} is still in effect`;
    // A file that was edited after the failed reload may have been fixed.
    const isFixed = changes.some(({ at }) => at !== undefined && failure !== undefined && at > failure.at);
    const [change, ...others] = changes.filter(hasHappened);
    if (failure !== undefined && hasHappened(failure) && !(isFixed && change !== undefined)) {
      return [describeFailure(failure, inEffect)];
    }
    if (change === undefined) return [];
    const more = others.length === 0 ? '' : ` Other changed files: ${others.length}.`;
    return [sentence`${describeChange(change)}, but not reloaded, so ${inEffect}.${more}`];
  });
}

function describeFailure({ at, error, location }: FailedReload, inEffect: Sentence): Sentence {
  const [firstError = ''] = error.split('\n');
  const reason = location === undefined ? firstError : `${location.file}:${location.line}: ${location.message}`;
  return sentence`The reload at ${toTime(at)} failed (${reason}), so ${inEffect}.`;
}

function describeChange({ file, change, at }: UnloadedChange): Sentence {
  return sentence`${file} was ${change}${at === undefined ? '' : sentence` at ${toTime(at)}`}`;
}

function toTime(time: string): { atMs: number } {
  return { atMs: Date.parse(time) };
}
