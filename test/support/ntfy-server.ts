import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { freePort } from '@tocsin/common/testing/free-port';
import { missingPrograms } from './missing-programs';
import { RunningProcess } from './process';
import { waitFor } from './wait-for';

const CACHE = fileURLToPath(new URL('../../node_modules/.cache/tocsin-ntfy', import.meta.url));
const isOnPath = spawnSync('ntfy', ['--help']).error === undefined;

/** The suffix for the name of a test that has to be skipped because ntfy can't be installed, or '' if it can. */
export const MISSING_NTFY = isOnPath ? '' : missingPrograms('micromamba');

/** A message as ntfy's server hands it to the apps. */
export interface PushedMessage {
  readonly sequence_id: string;
  readonly topic: string;
  readonly title?: string;
  readonly priority?: number;
  readonly actions?: readonly { readonly label: string; readonly url: string }[];
}

/** A real ntfy server that keeps its messages in memory. */
export class NtfyServer {
  private constructor(
    readonly url: string,
    private readonly process: RunningProcess,
  ) {}

  /** Starts a server on a free port. Unless ntfy is on the PATH, the first call downloads it from conda-forge. */
  static async start(): Promise<NtfyServer> {
    const command = provideNtfy();
    const address = `127.0.0.1:${await freePort()}`;
    const args = ['serve', `--listen-http=${address}`, '--visitor-request-limit-burst=100000'];
    const server = new NtfyServer(`http://${address}`, await RunningProcess.spawn({ command, args }));
    try {
      await waitFor('ntfy to start', async () => (await fetch(`${server.url}/v1/health`).catch(() => null))?.ok);
    } catch (error) {
      await server.stop();
      throw error;
    }
    return server;
  }

  /** Returns all messages of these topics, oldest first. */
  async listMessages(...topics: string[]): Promise<PushedMessage[]> {
    const response = await fetch(`${this.url}/${topics.join()}/json?poll=1`);
    const lines = (await response.text()).split('\n').filter(Boolean);
    return lines.map((line) => JSON.parse(line) as PushedMessage);
  }

  async stop(): Promise<void> {
    await this.process.kill();
  }
}

function provideNtfy(): string {
  if (isOnPath) return 'ntfy';
  const program = join(CACHE, 'bin', 'ntfy');
  const create = ['create', '--yes', '--quiet', '--prefix', CACHE, '--channel', 'conda-forge', 'ntfy'];
  if (!existsSync(program)) execFileSync('micromamba', create, { stdio: 'inherit' });
  return program;
}
