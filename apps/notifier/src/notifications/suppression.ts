import type { Labels } from '@tocsin/labels/label-set';
import type { Route } from '../routing/route';
import type { SuppressionNote } from './notification-record';

export interface LabelledAlert {
  readonly fingerprint: string;
  readonly labels: Labels;
}

/** The alert and the rule that inhibit another alert. The same object is returned for all alerts that they inhibit. */
export interface Inhibitor {
  readonly kind: 'inhibition';
  /** Fingerprint of the source alert. */
  readonly fingerprint: string;
  /** Index of the rule in the file. */
  readonly rule: number;
  /** `#1` for the first rule if it has no name. */
  readonly ruleName: string;
}

/** Why all alerts of a group are muted at the time of its flush. */
export interface TimeMute {
  readonly kind: 'active_time_interval' | 'mute_time_interval';
  /** Names of the mute intervals that contain the time, or of all active intervals, none of which contains it. */
  readonly names: readonly string[];
}

/** Why an alert is suppressed. `kind` is a label value of Alertmanager's metrics. */
export type SuppressedBy = Inhibitor | TimeMute | { readonly kind: 'silence'; readonly ids: readonly string[] };

export type MutedRoute = Pick<Route, 'muteTimeIntervals' | 'activeTimeIntervals'>;

/** Inhibition, time intervals and silences at one instant. All look-ups are in memory. */
export interface Suppression {
  inhibitedBy(alert: LabelledAlert): Inhibitor | null;
  /** Null: the route is not muted. */
  timeMute(route: MutedRoute): TimeMute | null;
  /** Ids of the active silences that match. */
  silencedBy(alert: LabelledAlert): readonly string[];
  /** The first time at which this reason does not apply any more, epoch ms, if nothing changes: a silence can be extended,
   *  and a source alert is sent again before its end. Infinity: not before `untilMs`. */
  endMs(by: SuppressedBy, route: MutedRoute, untilMs: number): number;
  /** For a notification that sends suppressed alerts as resolved. */
  describe(by: SuppressedBy, route: MutedRoute): SuppressionNote;
  /** Whether one of the silences is an acknowledgement, see `isAcknowledgingSilence`. */
  isAcknowledgement(by: SuppressedBy): boolean;
}

/** The suppressed alerts by fingerprint. Source: the order of Alertmanager's stages: inhibition, active time intervals, mute
 *  time intervals, silences. */
export function findSuppressed<Alert extends LabelledAlert>(
  alerts: readonly Alert[],
  route: MutedRoute,
  suppression: Suppression,
): ReadonlyMap<string, SuppressedBy> {
  const timeMute = suppression.timeMute(route);
  const suppressed = new Map<string, SuppressedBy>();
  for (const alert of alerts) {
    const by = suppressedBy(alert, timeMute, suppression);
    if (by !== null) suppressed.set(alert.fingerprint, by);
  }
  return suppressed;
}

function suppressedBy(alert: LabelledAlert, timeMute: TimeMute | null, suppression: Suppression): SuppressedBy | null {
  const inhibitor = suppression.inhibitedBy(alert);
  if (inhibitor !== null) return inhibitor;
  if (timeMute !== null) return timeMute;
  const ids = suppression.silencedBy(alert);
  return ids.length === 0 ? null : { kind: 'silence', ids };
}

/** Readable names for a timeline event. */
export interface SuppressorNames {
  alert(fingerprint: string): string;
  silence(id: string): string;
}

/** For people: `silenced by 3f2c… (jane: moving eu1)`. */
export function suppressionText(by: SuppressedBy, names: SuppressorNames): string {
  switch (by.kind) {
    case 'inhibition':
      return `inhibited by ${names.alert(by.fingerprint)} (rule ${by.ruleName})`;
    case 'silence':
      return `silenced by ${by.ids.map((id) => names.silence(id)).join(', ')}`;
    case 'mute_time_interval':
      return `muted by time interval ${by.names.join(', ')}`;
    case 'active_time_interval':
      return `muted: outside active time interval ${by.names.join(', ')}`;
  }
}

/** What follows `muted by` in the reason of a notification (`on_muted: close`). It is stored and sent to receivers: do not
 *  change it. */
export function suppressorText(by: SuppressedBy): string {
  switch (by.kind) {
    case 'inhibition':
      return `inhibition rule ${by.ruleName}, alert ${by.fingerprint}`;
    case 'silence':
      return `silence ${by.ids.join(', ')}`;
    case 'mute_time_interval':
      return `time interval ${by.names.join(', ')}`;
    case 'active_time_interval':
      return `being outside of time interval ${by.names.join(', ')}`;
  }
}
