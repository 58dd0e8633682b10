import type { FiringGroups } from '@tocsin/api/acknowledgements';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { afterAll, describe, expect, it } from 'vitest';
import { postAlerts } from '../../support/alertmanager-api';
import { anAlert } from '../../support/alerts';
import { startRedis } from '../../support/redis';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { startNotifier } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const GROUPS = 80;
const EXTERNAL_URL = 'http://tocsin.test';
const [ALICE, BOB] = ['+12025550123', '+12025550124'];

/** Shorter than the default, so that the test is fast. The tests in simulated time use the default. */
const CALL_INTERVAL_SECONDS = 10;

const ON_CALL = `
people:
  alice: { contacts: [phone: '${ALICE}'] }
  bob: { contacts: [phone: '${BOB}'] }
escalation_policies:
  db: { steps: [{ notify: [person: alice] }, { after: 10m, notify: [person: bob] }] }
`;

const buildConfig = (twilioUrl: string) => `
global:
  twilio_api_url: ${twilioUrl}
  twilio_account_sid: AC1
  twilio_auth_token: secret
  twilio_from: '+12025550100'
  delivery: { rate_limit: { per_second: ${1 / CALL_INTERVAL_SECONDS}, burst: 1 } }
route: { receiver: db, group_by: [alertname], group_wait: 1s }
receivers: [{ name: db }]
`;

const started = new Started();
afterAll(() => started.stopAll());

describe('two notifiers with one Redis', () => {
  it('call a person who answers at most three times for 80 groups, and wake no one else', async () => {
    const twilio = await started.add(HttpPeer.start((_, response) => response.writeHead(201).end('{}')));
    const redis = await started.add(startRedis());
    const onCallFile = (await started.add(new TempDirectory())).write('oncall.yml', ON_CALL);
    const flags = [`--oncall.file=${onCallFile}`, `--web.external-url=${EXTERNAL_URL}`];
    const options = { config: buildConfig(twilio.origin()), redis, flags };
    const [one, two] = await Promise.all([started.add(startNotifier(options)), started.add(startNotifier(options))]);
    const listCalls = (field: string) => twilio.requests.map(({ body }) => new URLSearchParams(body).get(field) ?? '');

    const alerts = Array.from({ length: GROUPS }, (_, at) => anAlert({ alertname: `Storm${at}` }));
    await postAlerts(one.url, alerts.slice(0, GROUPS / 2));
    await waitFor('the first call', () => twilio.requests.length > 0);
    await postAlerts(two.url, alerts.slice(GROUPS / 2));

    // Alice presses 1 in each call until a notifier knows the call's link and acknowledges.
    const answered = new Set<string>();
    const answer = async (): Promise<boolean> => {
      for (const twiml of listCalls('Twiml').filter((call) => !answered.has(call))) {
        const [, action = ''] = /action="([^"]+)"/.exec(twiml) ?? [];
        const reply = await fetch(action.replace(EXTERNAL_URL, two.url), {
          method: 'POST',
          body: new URLSearchParams({ Digits: '1' }),
        });
        if ((await reply.text()).includes('Acknowledged by alice')) answered.add(twiml);
      }
      const { groups } = (await (await fetch(`${one.url}/api/tocsin/v1/groups`)).json()) as FiringGroups;
      return groups.filter(({ acknowledgements }) => acknowledgements?.length).length === GROUPS;
    };
    await waitFor('the acknowledgement of all groups', answer, { limitMs: 120_000 });

    expect(new Set(listCalls('To'))).toEqual(new Set([ALICE]));
    expect(twilio.requests.length).toBeLessThanOrEqual(3);
  });
});
