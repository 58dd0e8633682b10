import { isHeartbeatName, type Sender } from '@tocsin/api/health';
import { sumBy } from '@tocsin/common/collections';
import { ascending } from '@tocsin/common/order';
import { MINUTE_MS } from '@tocsin/common/time/units';
import { type Alert, isResolved } from '@tocsin/labels/alert';
import { readAlertName } from '@tocsin/labels/label-set';

/** What the notifiers know about a program that posts alerts. Times are epoch ms. */
export interface SenderRecord {
  readonly name: string;
  readonly lastAlertMs: number;
  /** Null if the sender has no firing alert that it can be expected to send again. */
  readonly repeated: RepeatedAlert | null;
}

/**
 * One firing alert of a sender, from which Tocsin learns how often the sender sends. Prometheus repeats each alert
 * until it reports it as resolved, so silence before then means that the sender is gone.
 */
export interface RepeatedAlert {
  readonly fingerprint: string;
  readonly alertname: string;
  /** When the alert first arrived from this sender. */
  readonly sinceMs: number;
  /** When the alert last arrived, oldest first. The first can also be the end of the sender's outage. Never empty. */
  readonly arrivalsMs: readonly number[];
  /** The longest usual time between two arrivals. Null until the alert has arrived at a steady pace. */
  readonly intervalMs: number | null;
}

const MAX_NAME_LENGTH = 100;
/** How many arrivals of the repeated alert are kept to measure its interval. */
const MAX_ARRIVALS = 9;
/** The repeated alert is chosen among this many alerts of a request, which limits the work for large requests. */
const MAX_CANDIDATES = 64;
/** Arrivals that are closer together are retries, or copies that other notifiers of the cluster received. */
const MIN_GAP_MS = 500;
/** Rule engines repeat alerts at least this often. A nightly script that fails three times in a row isn't regular. */
const MAX_RESEND_INTERVAL_MS = 5 * MINUTE_MS;
/** A sender may always be this much behind, because an arrival takes a moment to reach the other notifiers. */
const MIN_TOLERANCE_MS = 3_000;
/** A restarted Prometheus may never resolve its old alerts, so only a missing heartbeat alert counts for longer. */
const MAX_LATE_MS = 60 * MINUTE_MS;
/** How long it may take until a sender that was restarted under a new name sends again. */
const MAX_REPLACEMENT_MS = 15 * MINUTE_MS;

/** The HTTP client that posted alerts. */
export interface PostingClient {
  /** Undefined if the request has no login. */
  readonly login: string | undefined;
  /** The IP address. */
  readonly address: string;
}

/**
 * Returns the host in the first alert's `generatorURL` followed by any login, as in `prometheus:9090 (eu)`. Without
 * that URL, it returns the login or the IP address. The name of a Prometheus includes the path of its external URL,
 * because several can be behind one proxy.
 */
export function nameSender(alerts: readonly Pick<Alert, 'generatorURL'>[], { login, address }: PostingClient): string {
  const client = (login ?? address).slice(0, MAX_NAME_LENGTH);
  const url = URL.parse(alerts[0]?.generatorURL ?? '');
  if (url === null || url.host === '') return client;
  const prefix = url.pathname.endsWith('/graph') ? url.pathname.slice(0, -'/graph'.length) : '';
  const host = `${url.host}${prefix}`.slice(0, MAX_NAME_LENGTH);
  // The login tells apart the Prometheus servers of similar Kubernetes clusters, which often share a host name.
  return login === undefined ? host : `${host} (${client})`;
}

/** Returns a sender's record after a request with these alerts. `known` is undefined for a new sender. */
export function advanceSender(
  known: SenderRecord | undefined,
  name: string,
  alerts: readonly Alert[],
  nowMs: number,
): SenderRecord {
  const followed = known === undefined ? null : followAlert(known, alerts, nowMs);
  return { name, lastAlertMs: nowMs, repeated: chooseAlert(followed, alerts, nowMs) };
}

/** Adds an arrival if the alert is among `alerts`. Returns null if it has resolved, or only other alerts still come. */
function followAlert(
  { repeated, lastAlertMs }: SenderRecord,
  alerts: readonly Alert[],
  nowMs: number,
): RepeatedAlert | null {
  if (repeated === null) return null;
  const gapMs = nowMs - (repeated.arrivalsMs.at(-1) ?? nowMs);
  const alert = alerts.find(({ fingerprint }) => fingerprint === repeated.fingerprint);
  if (alert === undefined) {
    // After a restart, another rule group may send first, so the wait for a heartbeat alert starts over.
    const wasSilent = nowMs - lastAlertMs > (repeated.intervalMs ?? Infinity);
    if (wasSilent && isHeartbeatName(repeated.alertname)) return { ...repeated, arrivalsMs: [nowMs] };
    return gapMs > 2 * (repeated.intervalMs ?? MAX_RESEND_INTERVAL_MS) ? null : repeated;
  }
  if (isResolved(alert, nowMs)) return null;
  if (gapMs < MIN_GAP_MS) return repeated;
  const arrivalsMs = [...repeated.arrivalsMs, nowMs].slice(-MAX_ARRIVALS);
  // After an outage of the sender, the arrivals aren't steady for a while. Keep the interval from before.
  return { ...repeated, arrivalsMs, intervalMs: findInterval(repeated.alertname, arrivalsMs) ?? repeated.intervalMs };
}

/** Returns the alert to follow: a heartbeat alert if there is one, or else `followed`, or else any repeated alert. */
function chooseAlert(followed: RepeatedAlert | null, alerts: readonly Alert[], nowMs: number): RepeatedAlert | null {
  if (followed !== null && isHeartbeatName(followed.alertname)) return followed;
  const firing = alerts.slice(0, MAX_CANDIDATES).filter((alert) => !isResolved(alert, nowMs));
  const heartbeat = firing.find((alert) => isHeartbeatName(getAlertName(alert)));
  if (heartbeat === undefined && followed !== null) return followed;
  // A script that sends neither an end nor a link resolves its alerts by going silent.
  const alert = heartbeat ?? firing.find(({ timeout, generatorURL }) => !timeout || generatorURL !== '');
  if (alert === undefined) return null;
  const { fingerprint } = alert;
  return { fingerprint, alertname: getAlertName(alert), sinceMs: nowMs, arrivalsMs: [nowMs], intervalMs: null };
}

function getAlertName({ labels }: Alert): string {
  return readAlertName(labels).slice(0, MAX_NAME_LENGTH);
}

/**
 * Returns the longest gap between the arrivals, if they span about three such gaps, or two for a heartbeat alert. The
 * gaps needn't be equal, because two replicas of Prometheus can share a name.
 */
function findInterval(alertname: string, arrivalsMs: readonly number[]): number | null {
  const gapsMs = arrivalsMs.slice(1).map((atMs, index) => atMs - (arrivalsMs[index] ?? atMs));
  const longestMs = Math.max(...gapsMs);
  const intervals = sumBy(gapsMs, (gapMs) => gapMs) / longestMs;
  if (isHeartbeatName(alertname)) return intervals >= 1.75 ? longestMs : null;
  return intervals >= 2.75 && longestMs <= MAX_RESEND_INTERVAL_MS ? longestMs : null;
}

/**
 * Returns whether a regular sender has been silent for one and a half intervals. It is only `awaited` until that much
 * time has passed since `listeningSinceMs`, because the notifier couldn't receive alerts before.
 */
export function getSenderState(sender: SenderRecord, listeningSinceMs: number, nowMs: number): Sender['state'] {
  const { repeated, lastAlertMs } = sender;
  if (repeated === null || repeated.intervalMs === null) return 'irregular';
  if (!isHeartbeatName(repeated.alertname) && nowMs - lastAlertMs > MAX_LATE_MS) return 'irregular';
  const allowedMs = repeated.intervalMs + Math.max(repeated.intervalMs / 2, MIN_TOLERANCE_MS);
  if (nowMs - lastAlertMs <= allowedMs) return 'on time';
  return nowMs - listeningSinceMs > allowedMs ? 'late' : 'awaited';
}

/**
 * Returns whether `sender` is late only because it continues as `other`, as a container does whose host name changes at
 * each start. `other` must have taken over the same alert when `sender` stopped. A replica sends it all along.
 */
export function isReplacedBy(sender: SenderRecord, other: SenderRecord, nowMs: number): boolean {
  if (other.repeated === null || other.repeated.fingerprint !== sender.repeated?.fingerprint) return false;
  if (other.lastAlertMs <= sender.lastAlertMs || getSenderState(sender, 0, nowMs) !== 'late') return false;
  const pauseMs = other.repeated.sinceMs - sender.lastAlertMs;
  return pauseMs > -(sender.repeated.intervalMs ?? 0) && pauseMs <= MAX_REPLACEMENT_MS;
}

/** Returns the irregular senders, in the order in which they make room for new ones: the longest silent first. */
export function listReplaceable(senders: Iterable<SenderRecord>, nowMs: number): SenderRecord[] {
  const irregular = [...senders].filter((sender) => getSenderState(sender, 0, nowMs) === 'irregular');
  return irregular.sort(ascending('lastAlertMs'));
}
