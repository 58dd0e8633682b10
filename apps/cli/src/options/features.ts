import type { MatcherMode } from '@tocsin/labels/matchers/parse-matchers';

export interface Features {
  readonly matcherMode: MatcherMode;
  readonly receiverNameInMetrics: boolean;
  readonly alertNamesInMetrics: boolean;
  readonly groupKeyInMetrics: boolean;
  /** Those that are accepted with a warning. */
  readonly withoutEffect: readonly string[];
}

export type ParsedFeatures = { ok: true; features: Features } | { ok: false; error: string };

/** Node.js has no counterpart of Go's memory limit, and Tocsin has a timeline instead of the event recorder. */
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

/** Parses Alertmanager's flag `--enable-feature`. */
export function parseFeatures(text: string): ParsedFeatures {
  const names = new Set(text.split(',').filter((name) => name !== ''));
  const unknown = [...names].find((name) => !KNOWN.includes(name));
  if (unknown !== undefined) return { ok: false, error: `unknown option '${unknown}' for --enable-feature` };
  if (names.has('classic-mode') && names.has('utf8-strict-mode'))
    return { ok: false, error: 'cannot have both classic and UTF-8 modes enabled' };
  return {
    ok: true,
    features: {
      matcherMode: names.has('classic-mode') ? 'classic' : names.has('utf8-strict-mode') ? 'utf8' : 'fallback',
      receiverNameInMetrics: names.has('receiver-name-in-metrics'),
      alertNamesInMetrics: names.has('alert-names-in-metrics'),
      groupKeyInMetrics: names.has('group-key-in-metrics'),
      withoutEffect: WITHOUT_EFFECT.filter((name) => names.has(name)),
    },
  };
}
