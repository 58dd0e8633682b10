// The state and order of the alerts that the command line and the MCP endpoint list.
import type { Acknowledgement, AlertStates } from '@tocsin/api/acknowledgements';
import type { Labels } from './label-set';
import { getSeverityRank } from './severity';

/** The fields of an alert in Alertmanager's API v2 that lists show. */
export interface ListedAlert {
  readonly fingerprint: string;
  readonly labels: Labels;
  readonly annotations: Labels;
  /** RFC 3339. */
  readonly startsAt: string;
  readonly generatorURL?: string;
  readonly status: {
    readonly state: string;
    readonly silencedBy?: readonly string[];
    readonly inhibitedBy?: readonly string[];
  };
}

/** A firing alert, with what is being done about it. */
export interface AlertWithState extends ListedAlert {
  readonly state: 'firing' | 'acknowledged' | 'silenced' | 'inhibited' | 'muted';
  /** Present if the state is `acknowledged`. */
  readonly acknowledgement?: Acknowledgement;
}

/** Returns a function that adds the state to an alert. As in the web UI, an acknowledgement hides a suppression. */
export function createStateLookup({ acknowledged, muted }: AlertStates): (alert: ListedAlert) => AlertWithState {
  const mutedFingerprints = new Set(muted);
  const acknowledgementsByFingerprint = new Map<string, Acknowledgement>();
  for (const { acknowledgement, fingerprints } of acknowledged) {
    for (const fingerprint of fingerprints) acknowledgementsByFingerprint.set(fingerprint, acknowledgement);
  }
  return (alert) => {
    const acknowledgement = acknowledgementsByFingerprint.get(alert.fingerprint);
    if (acknowledgement !== undefined) return { ...alert, state: 'acknowledged', acknowledgement };
    if (alert.status.silencedBy?.length) return { ...alert, state: 'silenced' };
    if (alert.status.inhibitedBy?.length) return { ...alert, state: 'inhibited' };
    return { ...alert, state: mutedFingerprints.has(alert.fingerprint) ? 'muted' : 'firing' };
  };
}

/**
 * Sorts the most urgent alert first, and suppressed ones last. Severity counts for more than an acknowledgement, so that
 * a list that is cut still has the outage that someone is working on.
 */
export function compareUrgency(a: AlertWithState, b: AlertWithState): number {
  return (
    Number(isSuppressed(a)) - Number(isSuppressed(b)) ||
    getSeverityRank(a) - getSeverityRank(b) ||
    Number(a.state === 'acknowledged') - Number(b.state === 'acknowledged')
  );
}

/** Returns whether an alert is silenced, inhibited, or muted. */
export function isSuppressed({ state }: AlertWithState): boolean {
  return state !== 'firing' && state !== 'acknowledged';
}
