import { TempDirectory } from '../support/temp-directory';
import { startNotifier } from '../support/tocsin';
import type { BenchRun } from './bench-case';
import { Sender } from './load';
import { percentile } from './measure';
import type { Values } from './report';

const OVERRIDES = 1_000;
const SCHEDULES = 10;
const READS = 20;
const MINUTE_MS = 60_000;
const NAME = `GET /schedules, ${OVERRIDES} overrides in ${SCHEDULES} schedules`;

const CONFIG = 'route: { receiver: nobody }\nreceivers: [{ name: nobody }]\n';

function formatOnCallFile(): string {
  const person = { contacts: [{ webhook: 'http://127.0.0.1:9/' }], handoff_message: false };
  const rotations = [{ people: ['alice', 'bob'], start: '2020-01-06 09:00', shift: '1d' }];
  const schedules = Array.from({ length: SCHEDULES }, (_, at) => [`s${at}`, { location: 'Europe/Berlin', rotations }]);
  return JSON.stringify({
    people: { alice: person, bob: person, carol: person },
    schedules: Object.fromEntries(schedules),
  });
}

/** Measures `GET /schedules` with live overrides, which Alertmanager has no equivalent of. */
export const schedules: BenchRun = async ({ progress }) => {
  progress(NAME);
  return [{ name: NAME, byTarget: new Map([['tocsin', await measure()]]), goals: { value: { 'p50 ms': 100 } } }];
};

async function measure(): Promise<Values> {
  const directory = new TempDirectory();
  const flags = [`--oncall.file=${directory.write('oncall.yml', formatOnCallFile())}`];
  const notifier = await startNotifier({ config: CONFIG, flags });
  const sender = new Sender(notifier.url, 1);
  try {
    await addOverrides(notifier.url);
    const beforeSeconds = notifier.process.cpuSeconds();
    const latenciesMs: number[] = [];
    for (let n = 0; n < READS; n++) latenciesMs.push((await sender.get('/api/tocsin/v1/schedules')).latencyMs);
    return {
      'p50 ms': percentile(latenciesMs, 50),
      'p99 ms': percentile(latenciesMs, 99),
      'CPU ms each': ((notifier.process.cpuSeconds() - beforeSeconds) * 1000) / READS,
    };
  } finally {
    await sender.close();
    await notifier.stop();
    await directory.stop();
  }
}

/** Spreads overlapping overrides over the four weeks that the response covers. Every fourth applies to all schedules. */
async function addOverrides(url: string): Promise<void> {
  const startMs = Date.now();
  for (let n = 0; n < OVERRIDES; n++) {
    const from = new Date(startMs + (n + 1) * 40 * MINUTE_MS).toISOString();
    const everywhere = { insteadOf: 'bob', person: 'alice', until: '25h' };
    const scope = n % 4 === 0 ? everywhere : { schedule: `s${n % SCHEDULES}`, person: 'carol', until: '2h' };
    const request = { method: 'POST', headers: { 'content-type': 'application/json' } };
    const send = (fields: object) =>
      fetch(`${url}/api/tocsin/v1/overrides`, { ...request, body: JSON.stringify({ from, by: 'bench', ...fields }) });
    let response = await send(scope);
    // Earlier overrides may have replaced bob already.
    if (response.status === 400) response = await send({ ...everywhere, insteadOf: 'alice', person: 'bob' });
    if (!response.ok) throw new Error(`cannot add an override: ${await response.text()}`);
  }
}
