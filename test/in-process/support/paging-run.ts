import type { FiringGroups } from '@tocsin/api/acknowledgements';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import { HttpPeer, type ReceivedRequest } from '@tocsin/http/testing/http-peer';
import type { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { ClockedNotifier } from './clocked-notifier';
import { NOON_MS } from './notifier-run';

export const EXTERNAL_URL = 'http://tocsin.test';

/** The settings of `global` that name the Twilio account. */
export const TWILIO = { twilio_account_sid: 'AC1', twilio_auth_token: 'secret', twilio_from: '+12025550100' };

/** A request that a contact method got, `seconds` after the start. `contact` is `phone`, `ntfy`, or a webhook's path. */
interface Arrival {
  readonly seconds: number;
  readonly contact: string;
  /** The JSON or form fields. */
  readonly fields: Readonly<Record<string, string | number>>;
}

/** A notifier in simulated time whose policy pages Alice, and Bob and Carol after 10 and 20 minutes. */
export class PagingRun {
  readonly arrivals: Arrival[] = [];
  /** The status of the responses to each contact method. By default, they accept everything. */
  readonly statusByContact = new Map<string, number>();

  /** If set, requests get no response, and the functions that send it are collected here. */
  heldResponses: (() => void)[] | null = null;

  /** The headers of all responses. */
  readonly headers: Record<string, string> = {};

  private constructor(readonly notifier: ClockedNotifier) {
    notifier.receiver = this;
  }

  /** Bob, Carol, and Dave have a webhook each. `contacts` gets the URL below which it can add others for Alice. */
  static async start(
    started: Started,
    contacts: (url: string) => object[],
    externalUrl: string | null = EXTERNAL_URL,
    moreRoutes: readonly object[] = [],
  ): Promise<PagingRun> {
    const directory = await started.add(new TempDirectory());
    const options = { onCallFile: directory.file('oncall.yml'), ...(externalUrl !== null && { externalUrl }) };
    const run = new PagingRun(new ClockedNotifier(new FakeClock(NOON_MS), options));
    const peer = await started.add(
      HttpPeer.start((request, response) => {
        const status = run.receive(request);
        const respond = (): void => void response.writeHead(status, run.headers).end('{"message":"Sorry"}');
        if (run.heldResponses === null) respond();
        else run.heldResponses.push(respond);
      }),
    );
    const url = peer.origin();
    const others = ['bob', 'carol', 'dave'].map((name) => [name, { contacts: [{ webhook: `${url}/${name}` }] }]);
    const people = { alice: { contacts: contacts(url) }, ...Object.fromEntries(others) };
    const steps = ['alice', 'bob', 'carol'].map((person, at) => ({ after: `${10 * at}m`, notify: [{ person }] }));
    directory.write('oncall.yml', JSON.stringify({ people, escalation_policies: { db: { steps } } }));
    const routes = [{ receiver: 'chat', matchers: ['team=chat'] }, ...moreRoutes];
    const route = { receiver: 'db', group_by: ['alertname'], group_wait: '0s', routes };
    const global = { ...TWILIO, twilio_api_url: url, ntfy_api_url: url };
    await started.add(run.notifier);
    await run.notifier.start(JSON.stringify({ global, route, receivers: [{ name: 'db' }, { name: 'chat' }] }));
    return run;
  }

  get heldRequests(): number {
    return this.heldResponses?.length ?? 0;
  }

  /** Returns what arrived, such as `180s phone`, in the order of time and then of the alphabet. */
  get log(): string[] {
    const sorted = this.arrivals.toSorted((a, b) => a.seconds - b.seconds || a.contact.localeCompare(b.contact));
    return sorted.map(({ seconds, contact, fields }) => {
      return `${seconds}s ${contact}${fields['loudness'] === 'quiet' ? ' update' : ''}`;
    });
  }

  /** Returns a field of each request to a contact method. */
  listFields(contact: string, name: string): string[] {
    return this.arrivals.filter((one) => one.contact === contact).map(({ fields }) => String(fields[name]));
  }

  /** Sends the responses that were held, and waits until the notifier is idle. */
  async releaseResponses(): Promise<void> {
    for (const respond of this.heldResponses ?? []) respond();
    this.heldResponses = null;
    await this.notifier.request('GET', '/api/v2/status');
  }

  async passMinutes(minutes: number): Promise<void> {
    await this.notifier.pass(minutes * 60_000);
  }

  /** Posts to `acknowledgement` or `reassignment` of the group with this alert name. Throws for an error status. */
  async post(what: string, body: object, alertname = 'DiskFull'): Promise<unknown> {
    const path = `/api/tocsin/v1/groups?filter=alertname=${alertname}`;
    const { groups } = (await this.notifier.request('GET', path)) as FiringGroups;
    return this.notifier.request('POST', `/api/tocsin/v1/groups/${groups[0]?.id}/${what}`, body);
  }

  /** Requests a link of a notification, and posts `form` if there is one. Returns the status and the body. */
  async open(link: string, form?: Record<string, string>): Promise<string> {
    const request = form && { method: 'POST', body: new URLSearchParams(form) };
    const response = await fetch(link.replace(EXTERNAL_URL, this.notifier.url), request);
    const text = await response.text();
    await this.notifier.request('GET', '/api/v2/status');
    return `${response.status} ${text}`;
  }

  private receive({ target, body }: ReceivedRequest): number {
    const isCall = target.endsWith('/Calls.json');
    const contact = isCall ? 'phone' : target.slice(1) || 'ntfy';
    const fields = isCall ? Object.fromEntries(new URLSearchParams(body)) : (JSON.parse(body) as Arrival['fields']);
    this.arrivals.push({ seconds: Math.round((this.notifier.clock.nowMs() - NOON_MS) / 1_000), contact, fields });
    return this.statusByContact.get(contact) ?? 200;
  }
}
