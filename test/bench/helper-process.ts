import { type ChildProcess, fork, type Serializable } from 'node:child_process';
import { once } from 'node:events';
import { fileURLToPath } from 'node:url';
import { sleep } from '../support/wait-for';

const POLL_MS = 100;

/** A child process of the benchmark that replies to each message. If it exits, requests fail instead of hanging. */
export class HelperProcess {
  private readonly child: ChildProcess;
  private readonly exited: Promise<unknown>;

  constructor(private readonly file: URL) {
    this.child = fork(fileURLToPath(file));
    this.exited = new Promise((resolve) => this.child.once('exit', resolve));
    // Sending to a process that has exited emits an error, but `receive` already reports the exit.
    this.child.on('error', () => undefined);
  }

  /** Returns the next message. Throws if the process has exited or exits first. */
  async receive<Message>(): Promise<Message> {
    const received = await Promise.race([once(this.child, 'message'), this.exited.then(() => null)]).catch(() => null);
    if (received === null) throw new Error(`${fileURLToPath(this.file)} has exited`);
    return received[0] as Message;
  }

  request<Reply>(message: Serializable): Promise<Reply> {
    const reply = this.receive<Reply>();
    this.child.send(message);
    return reply;
  }

  async stop(): Promise<void> {
    this.child.kill('SIGKILL');
    await this.exited;
  }
}

/**
 * Polls a count until it reaches the goal, and returns the last value.
 *
 * Throws if `readCount` throws, or if the count doesn't rise for `stallLimitMs`. A slow machine therefore gets all the
 * time it needs, while a server that has crashed ends the run early.
 */
export async function waitForCount(
  what: string,
  goal: number,
  readCount: () => Promise<number>,
  stallLimitMs: number,
): Promise<number> {
  let count = 0;
  let roseAtMs = performance.now();
  for (;;) {
    const latest = await readCount();
    if (latest >= goal) return latest;
    if (latest > count) roseAtMs = performance.now();
    count = latest;
    if (performance.now() - roseAtMs >= stallLimitMs) {
      throw new Error(`got ${count} of ${goal} ${what}, and no more for ${stallLimitMs / 1000} s`);
    }
    await sleep(POLL_MS);
  }
}
