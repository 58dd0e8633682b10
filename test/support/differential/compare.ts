import { HEADER_EXCEPTIONS } from './exceptions';
import { type Body, type RecordedRequest, type Recording, type Recordings } from './recording-webhook';
import { UNTIMED_ALERT } from './scenario';

/** The requests that one webhook received for one group, from each server. */
export interface SequenceComparison {
  readonly sequence: string;
  readonly peer: readonly RecordedRequest[];
  readonly tocsin: readonly RecordedRequest[];
  /** A description of the first difference. Null if there is none. */
  readonly difference: string | null;
}

/** Compares the step, method, URL, headers and body of every request of a scenario. Returns one result for each sequence. */
export function compareScenario(scenarioId: string, { peer, tocsin }: Recordings): SequenceComparison[] {
  const peerSequences = listSequences(scenarioId, peer);
  const tocsinSequences = listSequences(scenarioId, tocsin);
  const sequences = new Set([...peerSequences.keys(), ...tocsinSequences.keys()]);
  return [...sequences].map((sequence) => {
    const requests = { peer: peerSequences.get(sequence) ?? [], tocsin: tocsinSequences.get(sequence) ?? [] };
    return { sequence, ...requests, difference: findDifference(requests.peer, requests.tocsin) };
  });
}

function listSequences(scenarioId: string, recording: Recording) {
  const requests = recording.requests.filter((request) => request.scenarioId === scenarioId);
  const normalized = requests.map((request) => ({
    ...request,
    headers: normalizeHeaders(request.headers, recording),
    body: request.body && normalizeBody(request.body, recording),
  }));
  return Map.groupBy(normalized, ({ sequence }) => sequence);
}

/** Replaces what must differ between any two servers: the port of the webhook, and the length of a body that has ports and times. */
function normalizeHeaders(headers: RecordedRequest['headers'], { webhookUrl }: Recording): RecordedRequest['headers'] {
  const { host } = new URL(webhookUrl);
  const entries = Object.entries(headers).map(([name, value]): [string, string] => {
    const isBodyLength = name === 'content-length' && value !== '0';
    return [name, isBodyLength ? 'LENGTH' : value.replace(host, 'WEBHOOK')];
  });
  return Object.fromEntries(entries);
}

/** Replaces what must differ between any two servers: their own port, and the times that they take from their own clock. */
function normalizeBody(body: Body, { schedule }: Recording): Body {
  const toStep = (timestamp: string) => {
    const step = Math.floor((Date.parse(timestamp) - schedule.startMs) / schedule.stepMs);
    return step < 0 ? timestamp : `step ${step}`;
  };
  const alerts = body.alerts.map((alert) => {
    if (alert.labels['alertname'] !== UNTIMED_ALERT) return alert;
    return { ...alert, startsAt: toStep(alert.startsAt), endsAt: toStep(alert.endsAt) };
  });
  const externalURL = String(body['externalURL']).replace(/:\d+$/, ':PORT');
  return { ...body, alerts, externalURL };
}

function findDifference(peer: readonly RecordedRequest[], tocsin: readonly RecordedRequest[]): string | null {
  const peerSummary = peer.map(summarizeRequest).join(' | ');
  const tocsinSummary = tocsin.map(summarizeRequest).join(' | ');
  if (peerSummary !== tocsinSummary) return describePair('requests', peerSummary, tocsinSummary);
  for (const [index, expected] of peer.entries()) {
    const difference = findRequestDifference(expected, tocsin[index]!);
    if (difference !== null) return difference;
  }
  return null;
}

function findRequestDifference(peer: RecordedRequest, tocsin: RecordedRequest): string | null {
  const where = `in step ${peer.step}`;
  if (peer.url !== tocsin.url) return describePair(`URL ${where}`, peer.url, tocsin.url);
  // Comparing the JSON text also compares the order of the fields.
  const peerBody = JSON.stringify(peer.body);
  const tocsinBody = JSON.stringify(tocsin.body);
  if (peerBody !== tocsinBody) return describePair(`body ${where}`, peerBody, tocsinBody);
  for (const name of Object.keys({ ...peer.headers, ...tocsin.headers })) {
    const peerValue = peer.headers[name] ?? '';
    const tocsinValue = tocsin.headers[name] ?? '';
    if (peerValue === tocsinValue || isExcusedHeader(name, peerValue, tocsinValue)) continue;
    return describePair(`header ${name} ${where}`, peerValue, tocsinValue);
  }
  return null;
}

function isExcusedHeader(name: string, peerValue: string, tocsinValue: string): boolean {
  return HEADER_EXCEPTIONS.some(
    ({ header, peer, tocsin }) => header === name && peer.test(peerValue) && tocsin.test(tocsinValue),
  );
}

/** Returns a line such as `3: POST firing DiskFull/db/critical/1 (500)`. */
function summarizeRequest({ step, method, body, fault }: RecordedRequest): string {
  const alerts = (body?.alerts ?? []).map(({ status, labels }) => `${status} ${summarizeLabels(labels)}`);
  const faultNote = fault === null ? '' : ` (${fault})`;
  return `${step}: ${method} ${alerts.join(', ')}${faultNote}`;
}

/** Returns the values that tell the alerts of a scenario apart, such as `DiskFull/db/critical/1`. */
export function summarizeLabels(labels: Readonly<Record<string, string>>): string {
  return ['alertname', 'team', 'severity', 'instance'].map((name) => labels[name]).join('/');
}

function describePair(subject: string, peer: string, tocsin: string): string {
  return `different ${subject}\n  Alertmanager: ${peer}\n  Tocsin:       ${tocsin}`;
}
