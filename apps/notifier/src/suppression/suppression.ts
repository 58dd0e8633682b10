import type { SilenceNote, SuppressionCause } from '@tocsin/api/timeline';
import { joinNonEmpty } from '@tocsin/common/text';
import type { Labels } from '@tocsin/labels/label-set';
import type { Route } from '../routing/route';
import type { SuppressionNote } from '../storage/notifications/notification-record';

/** The parts of an alert that silences and inhibition rules need. */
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
  /** The rule's `name`, or its position such as `#1` if it has none. */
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

/** The settings of a route that determine when time intervals mute it. */
export type MutedRoute = Pick<Route, 'muteTimeIntervals' | 'activeTimeIntervals'>;

/** A snapshot of inhibitions, time intervals, and silences at one instant. All lookups are in memory. */
export interface Suppression {
  inhibitedBy(alert: LabelledAlert): Inhibitor | null;
  /** Returns the time intervals that mute the route, or null if it isn't muted. */
  timeMute(route: MutedRoute): TimeMute | null;
  /** Returns the IDs of the active silences that match the alert. */
  silencedBy(alert: LabelledAlert): readonly string[];
  /**
   * Returns when this suppression ends, in epoch ms, or Infinity if it still applies at `untilMs`, the limit of the
   * search. The time is only an estimate, because a silence can be extended and an inhibiting alert can keep firing.
   */
  endMs(by: SuppressedBy, route: MutedRoute, untilMs: number): number;
  /** Builds the explanation for a notification that sends suppressed alerts as resolved. */
  describe(by: SuppressedBy, route: MutedRoute): SuppressionNote;
  /** Whether one of the silences is an acknowledgement, see `isAcknowledgingSilence`. */
  isAcknowledgement(by: SuppressedBy): boolean;
}

/**
 * Returns why each suppressed alert is suppressed, by fingerprint. The first cause wins, in the order of Alertmanager's
 * stages: inhibition, active time intervals, mute time intervals, silences.
 */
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

/** Lookups that turn alert fingerprints and silence IDs into readable names for the timeline. */
export interface SuppressorNames {
  alert(fingerprint: string): string;
  silence(id: string): SilenceNote;
}

/** Returns the facts that the timeline keeps about a suppression. */
export function toSuppressionCause(by: SuppressedBy, names: SuppressorNames): SuppressionCause {
  if (by.kind === 'silence') return { kind: by.kind, silences: by.ids.map((id) => names.silence(id)) };
  if (by.kind === 'inhibition') return { kind: by.kind, alertName: names.alert(by.fingerprint), ruleName: by.ruleName };
  return { kind: by.kind, names: by.names };
}

function describeSilence({ id, createdBy, comment }: SilenceNote): string {
  const about = joinNonEmpty([createdBy, comment], ': ');
  return about === '' ? id : `${id} (${about})`;
}

/** Describes why an alert is suppressed, such as `silenced by 3f2c… (jane: moving eu1)`. */
export function describeSuppression(by: SuppressedBy, names: SuppressorNames): string {
  switch (by.kind) {
    case 'inhibition':
      return `inhibited by ${names.alert(by.fingerprint)} (rule ${by.ruleName})`;
    case 'silence':
      return `silenced by ${by.ids.map((id) => describeSilence(names.silence(id))).join(', ')}`;
    case 'mute_time_interval':
      return `muted by time interval ${by.names.join(', ')}`;
    case 'active_time_interval':
      return `muted: outside active time interval ${by.names.join(', ')}`;
  }
}

/**
 * Formats the part after `muted by` in a notification's reason (`on_muted: close`). Don't change the wording, because
 * it is stored and sent to receivers.
 */
export function formatSuppressor(by: SuppressedBy): string {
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
