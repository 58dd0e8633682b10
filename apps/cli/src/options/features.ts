import type { MatcherMode } from '@tocsin/labels/matchers/parse-matchers';
import { UsageError } from '../command-line/command';
import { type FlagValues } from '../command-line/parse-flags';

/**
 * The Alertmanager features that Tocsin ignores. Node.js has nothing like Go's memory limit, and Tocsin always keeps
 * its own event history instead of using Alertmanager's event recorder.
 */
const WITHOUT_EFFECT: readonly string[] = ['auto-gomemlimit', 'event-recorder'];

const KNOWN: readonly string[] = [
  'alert-names-in-metrics',
  'receiver-name-in-metrics',
  'group-key-in-metrics',
  'classic-mode',
  'utf8-strict-mode',
  ...WITHOUT_EFFECT,
  // Changes only Alertmanager's notification log.
  'muted-alerts-in-nflog',
];

/** Reads Alertmanager's flag `--enable-feature`. Throws a `UsageError`. */
export function readEnabledFeatures(flags: FlagValues) {
  const names = new Set(flags.text('enable-feature').split(',').filter(Boolean));
  const unknown = [...names].find((name) => !KNOWN.includes(name));
  if (unknown !== undefined) throw new UsageError(`unknown option '${unknown}' for --enable-feature`);
  const isClassic = names.has('classic-mode');
  const isUtf8 = names.has('utf8-strict-mode');
  if (isClassic && isUtf8) throw new UsageError('cannot have both classic and UTF-8 modes enabled');
  const matcherMode: MatcherMode = isClassic ? 'classic' : isUtf8 ? 'utf8' : 'fallback';
  return {
    matcherMode,
    receiverNameInMetrics: names.has('receiver-name-in-metrics'),
    alertNamesInMetrics: names.has('alert-names-in-metrics'),
    groupKeyInMetrics: names.has('group-key-in-metrics'),
    /** The enabled features that Tocsin ignores with a warning. */
    withoutEffect: WITHOUT_EFFECT.filter((name) => names.has(name)),
  } as const;
}
