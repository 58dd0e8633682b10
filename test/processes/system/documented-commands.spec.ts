import { readdirSync, readFileSync } from 'node:fs';
import { freePort } from '@tocsin/common/testing/free-port';
import PostalMime from 'postal-mime';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Reader, ROOT, startsServer } from '../../support/documentation/reader';
import { parseSteps, type Step } from '../../support/documentation/steps';
import { startSurroundings, type Surroundings } from '../../support/documentation/surroundings';
import { RunningProcess } from '../../support/process';
import { LOCK_LIMIT_MS, lockQuickStart } from '../../support/quick-start-lock';
import { Started } from '../../support/started';
import { waitFor } from '../../support/wait-for';

/** Runs the commands of all pages as they are written. Those of `examples/metrics` are in `metrics-examples.full.spec.ts`. */

const NOT_RUN: Readonly<Record<string, RegExp>> = {
  'needs Docker or Kubernetes': /\b(docker|helm|kubectl) /,
  'changes the machine; packages.full.spec.ts has one of its own': /^sudo /,
  'needs an account': /api\.telegram\.org/,
  'has started this test, or takes minutes': /^npm (test|run build|run bench)\b/,
  'needs a Redis Cluster; scale-out.full.spec.ts has one': /--redis\.prefix=.*redis\+cluster:/s,
  'installs packages; python-client.full.spec.ts runs it': /^(pip install|openapi-python-client) /,
  'runs for ever; follow-timeline.spec.ts starts one': /^tocsin timeline --follow /,
  'runs for ever; metrics-examples.full.spec.ts starts one': /^vmagent /,
};

/** `packages.full.spec.ts` runs its commands. */
const NEEDS_PACKAGES = 'docs/install.md';

/** Its reader has a Prometheus to reconfigure. */
const NEEDS_PROMETHEUS = 'docs/prometheus.md';

/** One reader follows these in this order, and never deletes a file or a state directory. */
const TUTORIALS = ['README.md', 'docs/quick-start.md', 'docs/first-alert.md'];

/**
 * Every other page gets a new reader, so `-t PAGE` tests it alone. A page with these words gets nothing else. The
 * others get the files of the first alert, `examples/`, and a server if they don't start their own.
 */
const STARTS_EMPTY = /in an empty directory/i;
const START = 'tocsin standalone --config.file=alertmanager.yml --evaluator.config.file=prometheus.yml';

const COPY_TO_ETC =
  'for name in alertmanager prometheus tocsin; do mkdir -p /etc/$name; cp -r *.yml rules /etc/$name; done';

/** What pages expect besides. */
const BEFORE: Readonly<Record<string, string>> = {
  'docs/paging.md': 'mkdir -p /etc/tocsin',
  'docs/kubernetes.md': `
    mkdir manifests
    printf 'apiVersion: monitoring.coreos.com/v1\\nkind: PrometheusRule\\nmetadata: { name: a }\\nspec:\\n' > manifests/a.yaml
    sed 's/^/  /' ${ROOT}examples/testing/rules.yml >> manifests/a.yaml`,
  'docs/migrating.md': `${COPY_TO_ETC}
    echo '  - { name: db-team, webhook_configs: [{ url: "http://localhost:9100" }] }' >> /etc/alertmanager/alertmanager.yml`,
  'docs/migrating-rules.md': COPY_TO_ETC,
  'docs/migrating-on-call.md': `printf '%s\\r\\n' BEGIN:VCALENDAR \\
    BEGIN:VEVENT UID:1 'SUMMARY:On Call - Alice Archer' 'DTSTART;TZID=Europe/Berlin:20261221T090000' \\
    'DTEND;TZID=Europe/Berlin:20261228T090000' 'RRULE:FREQ=WEEKLY;INTERVAL=2' END:VEVENT \\
    BEGIN:VEVENT UID:2 'SUMMARY:On Call - Robert Baker' 'DTSTART;TZID=Europe/Berlin:20261228T090000' \\
    'DTEND;TZID=Europe/Berlin:20270104T090000' 'RRULE:FREQ=WEEKLY;INTERVAL=2' END:VEVENT END:VCALENDAR > old.ics`,
};

/** `webhook-guide.spec.ts` runs its commands. */
const NEEDS_PROGRAM = 'docs/webhooks.md';

/** `browser/rules-guide.spec.ts` runs its commands, and opens the links in its emails. */
const NEEDS_BROWSER = 'docs/evaluating-rules.md';

const otherPages = ['docs/', 'docs/reference/', 'docs/reference/receivers/']
  .flatMap((directory) => readdirSync(ROOT + directory).map((name) => directory + name))
  .filter((page) => page.endsWith('.md'))
  .filter((page) => ![NEEDS_BROWSER, NEEDS_PACKAGES, NEEDS_PROGRAM, NEEDS_PROMETHEUS, ...TUTORIALS].includes(page));

const canRun = (command: string) => !Object.values(NOT_RUN).some((pattern) => pattern.test(command));

function stepsToRun(page: string): Step[] {
  return parseSteps(readFileSync(ROOT + page, 'utf8')).filter((step) => step.kind !== 'command' || canRun(step.text));
}

const started = new Started();
let surroundings: Surroundings;

beforeAll(async () => {
  surroundings = await startSurroundings(started);
}, 600_000);
afterAll(() => started.stopAll());

describe('the commands of the tutorials', () => {
  // `quick-start.spec.ts` waits for the lock, so it is released before the other pages.
  const own = new Started();
  let reader: Reader;

  beforeAll(async () => {
    await own.add(lockQuickStart());
    reader = await own.add(Reader.create(surroundings.standIns));
  }, LOCK_LIMIT_MS);
  afterAll(() => own.stopAll());

  it.each(TUTORIALS)('work in %s, after the pages before it', async (page) => {
    if (BEFORE[page] !== undefined) await reader.run(BEFORE[page]);
    for (const step of stepsToRun(page)) await reader.follow(step);
  });

  it('have sent an email about the full disk, one when it resolved, and none about the quick start', async () => {
    const subjects = () =>
      surroundings.emails
        .map((email) => /^Subject: (.*(\r\n .*)*)/m.exec(email)?.[1] ?? '')
        .filter((text) => !text.includes('TEST'));
    await waitFor('the resolved email', () => subjects().some((text) => text.includes('[Resolved]')));
    expect(subjects()[0]).toMatch(/^\[(?:Critical|Warning)\] DiskFull/);
    expect(subjects().filter((text) => !text.includes('DiskFull'))).toEqual([]);
  });
});

describe('the commands of the other pages', () => {
  it(`lead from a running Prometheus to an email in ${NEEDS_PROMETHEUS}`, async () => {
    const own = new Started();
    onTestFinished(() => own.stopAll());
    const address = `127.0.0.1:${await freePort()}`;
    const newReader = await own.add(
      Reader.create([
        ['localhost:9090', address],
        ['sudo systemctl reload prometheus', 'kill -HUP "$(cat ~/prometheus.pid)"'],
        ...surroundings.standIns,
      ]),
    );
    const { home } = newReader;
    const args = [
      `--config.file=${home.write('tocsin/prometheus.yml', 'global: { external_labels: { cluster: eu } }\n')}`,
      `--web.listen-address=${address}`,
      // Prometheus drops the alert if it fires before the new Alertmanager has been discovered.
      '--rules.alert.resend-delay=1s',
    ];
    const prometheus = await own.add(RunningProcess.spawn({ command: 'prometheus', args, cwd: home.path }));
    home.write('prometheus.pid', String(prometheus.pid));
    await waitFor('Prometheus', () => prometheus.output.includes('Server is ready'));

    const waitForEmail = (index: number) =>
      waitFor('an email', () => surroundings.emails.filter((email) => email.includes('HelloTocsin'))[index]);
    for (const step of parseSteps(readFileSync(ROOT + NEEDS_PROMETHEUS, 'utf8'))) {
      // The reader resolves the alert only after getting its email.
      if (step.kind === 'command' && step.text.startsWith('sed ')) await waitForEmail(0);
      await newReader.follow(step);
    }

    const { subject, html } = await PostalMime.parse(await waitForEmail(0));
    expect(subject).toContain('[FIRING:1] HelloTocsin');
    expect(html).toContain('Prometheus is connected to Tocsin');
    expect(html).toContain(`href="http://${newReader.notifier}/`);
    expect((await PostalMime.parse(await waitForEmail(1))).subject).toContain('[RESOLVED] HelloTocsin');
  });

  it.each(otherPages.filter((page) => stepsToRun(page).length > 0))('work in %s', async (page) => {
    const newReader = await Reader.create(surroundings.standIns);
    onTestFinished(() => newReader.stop());
    const startsEmpty = STARTS_EMPTY.test(readFileSync(ROOT + page, 'utf8'));
    const files = startsEmpty ? [] : stepsToRun('docs/first-alert.md').filter((step) => 'name' in step);
    for (const step of files) await newReader.follow(step);
    await newReader.run(BEFORE[page] ?? 'true');
    let needsServer = !startsEmpty;
    for (const step of stepsToRun(page)) {
      if (step.kind === 'command' && startsServer(step.text)) {
        needsServer = !startsEmpty && step.text.includes('tocsin evaluator');
      } else if (step.kind === 'command' && needsServer && newReader.serverCommand !== START) {
        await newReader.follow({ kind: 'command', text: START, output: [] });
      }
      await newReader.follow(step);
    }
  });
});
