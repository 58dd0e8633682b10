import {
  bool,
  custom,
  type Decoder,
  duration,
  list,
  listOrEmpty,
  map,
  object,
  optional,
  string,
  tocsinOnly,
  withDefault,
} from '@tocsin/config/decode';
import { quote } from '@tocsin/go/text/quote';
import { isValidLabelName, type LabelNameMode, type Labels } from '@tocsin/labels/label-set';
import {
  equalities,
  getLabelNameMode,
  matcherList,
  type MatcherOptions,
  regexes,
  type WrittenMatchers,
} from './matchers.schema';
import type { OnMuted } from './route';

/** A route as written in the configuration file. A null setting, or an empty receiver, is inherited from the parent. */
export interface RouteFields extends WrittenMatchers {
  readonly receiver: string;
  readonly groupBy: readonly string[] | 'all' | null;
  readonly groupWaitMs: number | null;
  readonly groupIntervalMs: number | null;
  readonly repeatIntervalMs: number | null;
  readonly resolvedWaitMs: number | null;
  readonly muteTimeIntervals: readonly string[];
  readonly activeTimeIntervals: readonly string[];
  readonly onMuted: OnMuted | null;
  readonly continue: boolean;
  readonly labels: Labels;
  readonly children: readonly RouteFields[];
}

/** Creates the decoder for a route and its children. Source: Alertmanager's `route`. */
export function createRouteDecoder(options: MatcherOptions): Decoder<RouteFields> {
  const nameMode = getLabelNameMode(options);
  const child: Decoder<RouteFields> = {
    shape: { kind: 'later', of: () => route },
    decode: (place, context) => {
      if (place.node === null) return context.report(place.offset, place.path, 'missing route');
      return route.decode(place, context);
    },
  };
  const fields = object({
    receiver: withDefault(string, ''),
    match: equalities,
    match_re: regexes,
    matchers: matcherList(options),
    labels: withDefault(routeLabels(nameMode), {}),
    group_by: optional(groupBy(nameMode)),
    group_wait: optional(duration),
    group_interval: optional(notZero(duration, 'group_interval')),
    repeat_interval: optional(notZero(duration, 'repeat_interval')),
    resolved_wait: tocsinOnly(optional(duration)),
    mute_time_intervals: listOrEmpty(string),
    active_time_intervals: listOrEmpty(string),
    on_muted: tocsinOnly(optional(onMuted)),
    continue: withDefault(bool, false),
    routes: listOrEmpty(child),
  });
  const route = custom(fields, (raw): RouteFields => ({
    receiver: raw.receiver,
    groupBy: raw.group_by ?? null,
    match: raw.match,
    matchRe: raw.match_re,
    matchers: raw.matchers,
    groupWaitMs: raw.group_wait ?? null,
    groupIntervalMs: raw.group_interval ?? null,
    repeatIntervalMs: raw.repeat_interval ?? null,
    resolvedWaitMs: raw.resolved_wait ?? null,
    muteTimeIntervals: raw.mute_time_intervals,
    activeTimeIntervals: raw.active_time_intervals,
    onMuted: raw.on_muted ?? null,
    continue: raw.continue,
    labels: raw.labels,
    children: raw.routes,
  }));
  return route;
}

/** Decodes the `on_muted` setting of a route or an integration. */
export const onMuted: Decoder<OnMuted> = custom(string, (value, report) =>
  value === 'ignore' || value === 'close' ? value : report('on_muted must be ignore or close'),
);

function notZero(of: Decoder<number>, name: string): Decoder<number> {
  return custom(of, (value, report) => (value === 0 ? report(`${name} cannot be zero`) : value));
}

const ALL = '...';

function groupBy(mode: LabelNameMode): Decoder<readonly string[] | 'all'> {
  return custom(list(string), (names, report) => {
    const labels = names.filter((name) => name !== ALL);
    const hasAll = labels.length < names.length;
    names.forEach((name, at) => {
      if (name !== ALL && !isValidLabelName(name, mode)) {
        report(`invalid label name ${quote(name)} in group_by list`, [at]);
      }
    });
    if (hasAll && labels.length > 0) {
      report('cannot have wildcard group_by (`...`) and other labels at the same time');
    }
    names.forEach((name, at) => {
      if (name !== ALL && names.indexOf(name) < at) report(`duplicated label ${quote(name)} in group_by`, [at]);
    });
    return hasAll ? 'all' : labels;
  });
}

function routeLabels(mode: LabelNameMode): Decoder<Record<string, string>> {
  return custom(map(string), (labels, report) => {
    for (const name of Object.keys(labels)) {
      // Alertmanager rejects the empty name earlier, with another message.
      if (name === '') report(`${quote(name)} is not a valid label name`, [name]);
      else if (!isValidLabelName(name, mode)) report(`invalid label name ${quote(name)} in route labels`, [name]);
    }
    return labels;
  });
}
