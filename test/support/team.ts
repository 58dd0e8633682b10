import { appendFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { HttpPeer, type ReceivedRequest } from '@tocsin/http/testing/http-peer';
import { type ReceivedMail, SmtpPeer } from '@tocsin/notifier/receivers/integrations/email/testing/smtp-peer';
import { NtfyServer, type PushedMessage } from './ntfy-server';
import { type ProcessOptions, RunningProcess } from './process';
import { Started } from './started';
import { TempDirectory } from './temp-directory';
import { PROGRAM } from './tocsin';
import { waitFor } from './wait-for';
import { gist, WebhookSink } from './webhook-sink';

/** How long anything may take. The longest wait is the hold after an import, which lasts two and a half minutes. */
const PATIENCE = { limitMs: 240_000, everyMs: 250 };

/** The address that the team's mail server rejects. */
export const DEAD_MAILBOX = 'gone@example.org';

/** A shell in a team's directory, with `tocsin` on the PATH. `stop` ends the servers that it has started. */
export class Terminal {
  readonly directory = new TempDirectory();
  /** The variables that commands get. Servers don't, because they would read them as their own flags. */
  readonly env: Record<string, string> = {};
  private readonly servers = new Started();

  append(file: string, text: string): void {
    appendFileSync(this.directory.file(file), text);
  }

  /** Runs commands and returns what they printed. Throws if they end with another exit code. */
  async run(commands: string, expectedCode = 0): Promise<string> {
    const shell = await RunningProcess.spawn(this.toShellOptions(commands, this.env));
    const { code } = await shell.exited;
    if (code !== expectedCode) throw new Error(`"${commands}" exited with ${code}:\n${shell.output}`);
    return shell.output;
  }

  /** Repeats a command until it prints a match and ends with the exit code, and returns that output. */
  async runUntil(command: string, pattern: RegExp, expectedCode = 0): Promise<string> {
    let output = '';
    const printsMatch = async () => {
      output = await this.run(command, expectedCode);
      return pattern.test(output);
    };
    await waitFor(() => `"${command}" to print ${pattern}:\n${output}`, printsMatch, { ...PATIENCE, everyMs: 3_000 });
    return output;
  }

  /** Starts a server at `address` (host:port), and waits until it is ready. */
  async serve(address: string, command: string): Promise<RunningProcess> {
    const options = this.toShellOptions(`exec env ${command} --web.listen-address=${address}`, {});
    const server = await RunningProcess.start({ ...options, startLimitMs: PATIENCE.limitMs });
    await this.servers.add({ stop: () => server.kill() });
    const isReady = async () => (await fetch(`http://${address}/-/ready`)).ok;
    await waitFor(() => `"${command}" to be ready:\n${server.tail()}`, isReady, PATIENCE);
    return server;
  }

  async stop(): Promise<void> {
    await this.servers.stopAll();
    await this.directory.stop();
  }

  private toShellOptions(commands: string, variables: Readonly<Record<string, string>>): ProcessOptions {
    if (process.env['TOCSIN_TEST_LOGS']) process.stderr.write(`$ ${commands}\n`);
    const env = { PATH: `${dirname(PROGRAM)}:${process.env['PATH']}`, REDIS_URL: '', ...variables };
    return { command: 'sh', args: ['-ec', commands], env, cwd: this.directory.path };
  }
}

/**
 * A team's Slack, webhook, mail server, ntfy server, and Twilio account, with a list of what they should have received.
 *
 * Each notification is one line: `slack: TITLE`, `ntfy alice, page: TITLE`, `webhook: firing DiskFull`,
 * `email dba@example.org: [FIRING:1] DiskFull`, or `call +12025550123`.
 */
export class Receivers {
  private readonly expected: string[] = [];
  private tolerated: readonly string[] = [];

  private constructor(
    readonly slack: HttpPeer,
    readonly webhook: WebhookSink,
    readonly smtp: SmtpPeer,
    readonly ntfy: NtfyServer,
    readonly twilio: HttpPeer,
    private readonly topics: readonly string[],
  ) {}

  /** Starts the servers. `topics` are the ntfy topics to which the team subscribes. */
  static async start(topics: readonly string[]): Promise<Receivers> {
    const ntfy = await NtfyServer.start();
    const slack = await HttpPeer.start((_, response) => response.end('ok'));
    const twilio = await HttpPeer.start((_, response) => response.end('{}'));
    const smtp = await SmtpPeer.start({
      onRcptTo: ({ address }, _, done) => done(address === DEAD_MAILBOX ? new Error('no such user') : undefined),
    });
    return new Receivers(slack, await WebhookSink.start(), smtp, ntfy, twilio, topics);
  }

  /**
   * Waits for these notifications, in any order. Throws if one is missing, or if anything has arrived since the start
   * that no call has named. A notification that comes too late for one call therefore fails the next.
   */
  async expect(...lines: string[]): Promise<void> {
    this.expected.push(...lines);
    let arrived: string[] = [];
    const listMissing = () => subtract(this.expected, arrived);
    const listUnexpected = () => subtract(arrived, [...this.expected, ...this.tolerated]);
    const isDecided = async () => {
      arrived = await this.list();
      return listMissing().length === 0 || listUnexpected().length > 0;
    };
    await waitFor(() => `these notifications:\n${listMissing().join('\n')}`, isDecided, PATIENCE);
    if (listUnexpected().length > 0) throw new Error(`unexpected notifications:\n${listUnexpected().join('\n')}`);
  }

  /** Lets each of these notifications arrive a second time, but only while `step` runs. */
  async allowRepeats(lines: readonly string[], step: () => Promise<void>): Promise<void> {
    this.tolerated = lines;
    await step();
    const surplus = subtract(await this.list(), this.expected);
    this.expected.push(...lines.filter((line) => surplus.includes(line)));
    this.tolerated = [];
  }

  /** Expects a notification that can arrive at any point during `step`, or after it. */
  async expectEventually(line: string, step: () => Promise<void>): Promise<void> {
    this.tolerated = [line];
    await step();
    this.tolerated = [];
    await this.expect(line);
  }

  /** Makes Slack hold back its responses, runs `step` once a message is waiting for one, and then lets Slack respond. */
  async stallSlack(step: () => Promise<unknown>): Promise<void> {
    const { slack } = this;
    const { answer } = slack;
    const held: Parameters<typeof answer>[] = [];
    slack.answer = (...exchange) => held.push(exchange);
    await waitFor('a message in Slack', () => held.length > 0, PATIENCE);
    await step();
    slack.answer = answer;
    for (const exchange of held) answer(...exchange);
  }

  /** Returns the URL to which Twilio would post a key that is pressed during the latest call. */
  getKeyUrl(): string {
    const twiml = new URLSearchParams(this.twilio.requests.at(-1)?.body).get('Twiml') ?? '';
    return /action="([^"]+)"/.exec(twiml)?.[1] ?? '';
  }

  async stop(): Promise<void> {
    await Promise.all([this.slack, this.webhook, this.smtp, this.ntfy, this.twilio].map((server) => server.stop()));
  }

  private async list(): Promise<string[]> {
    const pushes = await this.ntfy.listMessages(...this.topics);
    return [
      ...this.slack.requests.map(describeSlackMessage),
      ...this.webhook.arrivals.map((arrival) => `webhook: ${gist(arrival)}`),
      ...this.smtp.mails.map(describeEmail),
      ...pushes.map(describePush),
      ...this.twilio.requests.map(({ body }) => `call ${new URLSearchParams(body).get('To')}`),
    ];
  }
}

function describeSlackMessage({ body }: ReceivedRequest): string {
  const { attachments } = JSON.parse(body) as { attachments: [{ title: string }] };
  // Alertmanager's title ends with the values of all other labels.
  return `slack: ${attachments[0].title.replace(/^(\[FIRING.*) \(.*/, '$1')}`;
}

function describeEmail({ to, parsed: { subject = '' } }: ReceivedMail): string {
  return `email ${to.join(', ')}: ${subject.split(' ', 2).join(' ')}`;
}

function describePush({ topic, priority = 3, title = '' }: PushedMessage): string {
  return `ntfy ${topic}, ${priority > 3 ? 'page' : 'update'}: ${title}`;
}

/** Returns `lines` without one occurrence of each of `others`. */
function subtract(lines: readonly string[], others: readonly string[]): string[] {
  const rest = [...lines];
  for (const line of others) if (rest.includes(line)) rest.splice(rest.indexOf(line), 1);
  return rest;
}
