import { execFileSync } from 'node:child_process';
import { statSync } from 'node:fs';
import { freePort } from '@tocsin/common/testing/free-port';
import { silenceOf } from '../saved-state/scenario';
import { getAlerts, postBody } from './alertmanager-api';
import { anAlert } from './alerts';
import { type ProcessOptions, RunningProcess } from './process';
import { type Random } from './random';
import { type TempDirectory } from './temp-directory';
import { PROGRAM } from './tocsin';
import { sleep, waitFor } from './wait-for';

const DAY_MS = 86_400_000;
const START_LIMIT_MS = 120_000;

/** Pause of each client between two requests, ms. Everything is kept, so this bounds the state of a long run. */
const PAUSE_MS = 20;

type Kind = 'alerts' | 'silences' | 'pushes';

export interface KillsResult {
  /** The number of requests that succeeded. */
  readonly accepted: Record<Kind, number>;
  /** The number of requests that got a 503. */
  readonly rejected: number;
  readonly lost: readonly string[];
  /** Log lines about damage, and the output of processes that ended by themselves. */
  readonly problems: readonly string[];
}

/**
 * Kills a standalone process again and again while clients create alerts, silences and pushed groups.
 *
 * Every other kill comes in the first second after the process was started or began to listen. Before every third one, a limit for the
 * size of files makes the disk look full.
 */
export async function killUnderLoad(directory: TempDirectory, random: Random, kills: number): Promise<KillsResult> {
  const [notifier, evaluator] = [`127.0.0.1:${await freePort()}`, `127.0.0.1:${await freePort()}`];
  const config = 'route: { receiver: a, group_by: [team], group_wait: 0s }\nreceivers: [{ name: a }]';
  const program: ProcessOptions = {
    command: PROGRAM,
    args: [
      'standalone',
      `--config.file=${directory.write('alertmanager.yml', config)}`,
      `--storage.path=${directory.file('data')}`,
      `--web.listen-address=${notifier}`,
      `--evaluator.web.listen-address=${evaluator}`,
    ],
    env: { REDIS_URL: '' },
    cwd: directory.path,
  };
  const clients = new Clients(`http://${notifier}`, `http://${evaluator}`);
  const problems: string[] = [];
  const run = async (use: (running: RunningProcess) => Promise<void>): Promise<void> => {
    const running = await RunningProcess.spawn(program);
    await use(running).finally(() => running.kill());
    if ((await running.exited).signal !== 'SIGKILL') problems.push(running.output);
    problems.push(...running.output.split('\n').filter((line) => /state was corrupt|unreadable rows/.test(line)));
  };
  let lost: readonly string[] = [];
  try {
    for (let kill = 0; kill < kills; kill++) {
      await run(async (running) => {
        const [isEarly, isFull] = [kill % 2 === 1, kill % 3 === 2];
        if (isFull && isEarly) fillDisk(running, directory, random);
        if (kill % 4 !== 1) await listening(running, isEarly ? 1 : 2);
        if (!isEarly) await clients.allAcceptedAgain();
        if (isFull && !isEarly) fillDisk(running, directory, random);
        await sleep(random.integer(0, 1_000) + (isEarly ? 0 : 1_000));
      });
    }
  } finally {
    await clients.stop();
  }
  await run(async (running) => {
    await listening(running, 2);
    lost = await clients.lost();
  });
  const { alerts, silences, pushes } = clients.accepted;
  const accepted = { alerts: alerts.length, silences: silences.length, pushes: pushes.length };
  return { accepted, rejected: clients.rejected, lost, problems };
}

async function listening(running: RunningProcess, listeners: number): Promise<void> {
  const isListening = () => running.addresses.length >= listeners || running.hasEnded;
  await waitFor(() => `the start; it printed:\n${running.tail()}`, isListening, {
    limitMs: START_LIMIT_MS,
    everyMs: 5,
  });
}

/** Writes beyond the limit fail: soon those to the write-ahead log, and often those of a checkpoint. */
function fillDisk({ pid }: RunningProcess, directory: TempDirectory, random: Random): void {
  const bytes = statSync(directory.file('data/state.sqlite'), { throwIfNoEntry: false })?.size ?? 0;
  execFileSync('prlimit', [`--pid=${pid}`, `--fsize=${random.integer(0, bytes)}`]);
}

/** Each request creates something with a new name. */
class Clients {
  readonly accepted: Record<Kind, string[]> = { alerts: [], silences: [], pushes: [] };
  rejected = 0;
  private isStopped = false;
  private readonly sending: Promise<void>[];

  constructor(
    private readonly notifierUrl: string,
    private readonly evaluatorUrl: string,
  ) {
    const endsAtMs = Date.now() + DAY_MS;
    const post = (url: string, type: string, body: string) =>
      fetch(url, { method: 'POST', headers: { 'content-type': type }, body });
    this.sending = [
      this.send('alerts', (name) =>
        postBody(notifierUrl, JSON.stringify([anAlert({ alertname: name, team: name.slice(-1) }, { endsAtMs })])),
      ),
      this.send('silences', (name) =>
        post(
          `${notifierUrl}/api/v2/silences`,
          'application/json',
          JSON.stringify(silenceOf({ name }, Date.now(), endsAtMs)),
        ),
      ),
      this.send('pushes', (name) => post(`${evaluatorUrl}/metrics/job/${name}`, 'text/plain', 'done 1\n')),
    ];
  }

  /** Waits until one more request of each kind has succeeded. */
  async allAcceptedAgain(): Promise<void> {
    const lists = Object.values(this.accepted).map((names) => ({ names, before: names.length }));
    const haveGrown = () => lists.every(({ names, before }) => names.length > before);
    await waitFor('accepted requests', haveGrown, { limitMs: START_LIMIT_MS });
  }

  async stop(): Promise<void> {
    this.isStopped = true;
    await Promise.all(this.sending);
  }

  /** The accepted names that the APIs do not know. */
  async lost(): Promise<string[]> {
    const pages = [
      JSON.stringify(await getAlerts(this.notifierUrl)),
      await (await fetch(`${this.notifierUrl}/api/v2/silences`)).text(),
      await (await fetch(`${this.evaluatorUrl}/api/v1/metrics`)).text(),
    ];
    const known = new Set(pages.flatMap((page) => page.match(/(?:alerts|silences|pushes)-\d+/g) ?? []));
    return Object.values(this.accepted).flatMap((names) => names.filter((name) => !known.has(name)));
  }

  private async send(kind: Kind, request: (name: string) => Promise<Response>): Promise<void> {
    for (let number = 0; !this.isStopped; number++) {
      const name = `${kind}-${number}`;
      try {
        const response = await request(name);
        if (response.ok) this.accepted[kind].push(name);
        if (response.status === 503) this.rejected++;
        await response.arrayBuffer();
      } catch {
        // The process does not run.
      }
      await sleep(PAUSE_MS);
    }
  }
}
