import type { AuditEntries } from '@tocsin/api/access';
import type { TimelinePage } from '@tocsin/api/timeline';
import { HOUR_MS } from '@tocsin/common/time/units';
import { waitFor } from '../support/wait-for';
import { silenceOf } from './scenario';

/** Each edit adds about 600 or more characters to both logs, and a block takes 64 KiB. */
const EDITS = 128;

/** What a notifier's API returns of its timeline and audit log, newest first. */
export interface History {
  readonly timeline: TimelinePage['events'];
  readonly audit: AuditEntries['entries'];
}

export async function readHistory(notifierUrl: string): Promise<History> {
  const { events } = await fetchJson<TimelinePage>(`${notifierUrl}/api/tocsin/v1/timeline?limit=1000`);
  const { entries } = await fetchJson<AuditEntries>(`${notifierUrl}/api/tocsin/v1/audit`);
  return { timeline: events, audit: entries };
}

/** Edits a silence until the timeline and the audit log each have enough to fill a block. */
export async function fillHistory(notifierUrl: string): Promise<void> {
  const startsAtMs = Date.now() + 24 * HOUR_MS;
  const silence = silenceOf({ alertname: 'Edited', text: 'x'.repeat(350) }, startsAtMs, startsAtMs + HOUR_MS);
  const headers = { 'content-type': 'application/json' };
  let id: string | undefined;
  const save = async (comment: string): Promise<void> => {
    const request = { method: 'POST', headers, body: JSON.stringify({ ...silence, id, comment }) };
    id = (await fetchJson<{ silenceID: string }>(`${notifierUrl}/api/v2/silences`, request)).silenceID;
  };
  const waitForEvent = (comment: string) =>
    waitFor(`"${comment}" in the timeline`, async () => {
      const { events } = await fetchJson<TimelinePage>(`${notifierUrl}/api/tocsin/v1/timeline?kind=silence&limit=1`);
      return events[0]?.message.includes(comment);
    });
  for (let edit = 1; edit <= EDITS; edit++) await save(`edit ${edit}`);
  await waitForEvent(`edit ${EDITS}`);
  // The newest batch is never sealed, so another one has to follow.
  await save('last edit');
  await waitForEvent('last edit');
}

/** Waits until both the timeline and the audit log have a sealed block. */
export async function waitForBlocks(notifierUrl: string): Promise<void> {
  const hasBlocks = async () => {
    const metrics = await (await fetch(`${notifierUrl}/metrics`)).text();
    return metrics.match(/^tocsin_history_size_bytes\{log="(?:timeline|audit)"\} [1-9]/gm)?.length === 2;
  };
  await waitFor('a block in the timeline and in the audit log', hasBlocks, { limitMs: 90_000, everyMs: 250 });
}

/** Returns the JSON body of a response. Throws unless its status is 2xx. */
export async function fetchJson<Body>(url: string, request?: RequestInit): Promise<Body> {
  const response = await fetch(url, request);
  if (!response.ok) throw new Error(`${url}: ${response.status} ${await response.text()}`);
  return (await response.json()) as Body;
}
