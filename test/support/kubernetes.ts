import { execFile, execFileSync, spawnSync } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import { request } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { freePort } from '@tocsin/common/testing/free-port';
import { provideHelm } from './helm';
import { RunningProcess } from './process';
import type { Started } from './started';
import { TempDirectory } from './temp-directory';
import { waitFor } from './wait-for';

const CACHE = fileURLToPath(new URL('../../node_modules/.cache/tocsin-kubernetes', import.meta.url));
const ADMIN_TOKEN = 'admin';

const isOnPath = (program: string): boolean => spawnSync(program, ['--version']).error === undefined;
const hasServers = (): boolean => ['etcd', 'kube-apiserver'].every(isOnPath);

/** Returns what is missing to start a Kubernetes API server, or '' if nothing is. */
export function whyNoKubernetes(): string {
  return hasServers() || isOnPath('micromamba') ? '' : 'etcd and kube-apiserver, or micromamba';
}

/** Returns the command for a server. Unless both are on the PATH, the first call downloads them from conda-forge. */
function provideServer(name: 'etcd' | 'kube-apiserver'): string {
  if (hasServers()) return name;
  const program = join(CACHE, 'bin', name);
  if (existsSync(program)) return program;
  const create = ['create', '--yes', '--quiet', '--prefix', CACHE, '--channel', 'conda-forge'];
  execFileSync('micromamba', [...create, 'etcd', 'kubernetes-server'], { stdio: 'inherit' });
  return program;
}

/** A real Kubernetes API server with RBAC. It has no controllers and no nodes; `Kubelet` runs the pods. */
export class KubernetesApi {
  private readonly helmProgram = provideHelm();

  private constructor(
    private readonly url: string,
    private readonly directory: TempDirectory,
  ) {}

  static async start(started: Started): Promise<KubernetesApi> {
    const directory = await started.add(new TempDirectory());
    const [etcdUrl, port] = [`http://127.0.0.1:${await freePort()}`, await freePort()];
    const { privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    directory.write('key.pem', privateKey.export({ type: 'pkcs1', format: 'pem' }).toString());
    directory.write('tokens.csv', `${ADMIN_TOKEN},admin,1,system:masters\n`);
    const run = async (command: string, args: readonly string[]): Promise<RunningProcess> => {
      const server = await RunningProcess.spawn({ command, args, cwd: directory.path });
      // A graceful shutdown would wait for open watches.
      await started.add({ stop: async () => void (await server.kill()) });
      return server;
    };
    await run(provideServer('etcd'), [
      '--unsafe-no-fsync',
      `--listen-client-urls=${etcdUrl}`,
      `--advertise-client-urls=${etcdUrl}`,
      `--listen-peer-urls=http://127.0.0.1:${await freePort()}`,
    ]);
    const server = await run(provideServer('kube-apiserver'), [
      `--etcd-servers=${etcdUrl}`,
      '--bind-address=127.0.0.1',
      '--advertise-address=127.0.0.1',
      '--endpoint-reconciler-type=none',
      `--secure-port=${port}`,
      '--cert-dir=certs',
      '--token-auth-file=tokens.csv',
      '--authorization-mode=RBAC',
      '--service-cluster-ip-range=10.96.0.0/16',
      '--service-account-key-file=key.pem',
      '--service-account-signing-key-file=key.pem',
      '--service-account-issuer=https://test',
    ]);
    const api = new KubernetesApi(`https://127.0.0.1:${port}`, directory);
    const isReady = async () => (await text(await api.send('GET', '/readyz', ADMIN_TOKEN))) === 'ok';
    await waitFor(() => `the API server to be ready; it printed:\n${server.tail()}`, isReady, { limitMs: 180_000 });
    return api;
  }

  /** Sends a request as an administrator, and returns the JSON response. Throws unless the status is 2xx. */
  async call<Result>(method: string, path: string, body?: object): Promise<Result> {
    const response = await this.send(method, path, ADMIN_TOKEN, body);
    const content = await text(response);
    if ((response.statusCode ?? 0) >= 300) throw new Error(`${method} ${path}: ${content}`);
    return JSON.parse(content) as Result;
  }

  /** Runs Helm against this server, and returns everything that it printed. Throws if it fails. */
  async helm(...args: readonly string[]): Promise<string> {
    const connection = [`--kube-apiserver=${this.url}`, `--kube-token=${ADMIN_TOKEN}`, `--kube-ca-file=${this.caFile}`];
    const env = { ...process.env, HOME: this.directory.path, KUBECONFIG: this.directory.file('none') };
    const { stdout, stderr } = await promisify(execFile)(this.helmProgram, [...args, ...connection], { env });
    return stdout + stderr;
  }

  /** Starts a proxy like `kubectl proxy`, whose GET requests have the permissions of a service account. */
  async startProxy(namespace: string, account: string): Promise<{ url: string; stop(): Promise<void> }> {
    const path = `/api/v1/namespaces/${namespace}/serviceaccounts/${account}/token`;
    const { status } = await this.call<{ status: { token: string } }>('POST', path, { spec: {} });
    const proxy = createServer(({ url = '' }, response) => {
      const forward = (upstream: IncomingMessage): void => {
        response.writeHead(upstream.statusCode ?? 502).flushHeaders();
        response.on('close', () => upstream.destroy());
        upstream.on('error', () => response.destroy()).pipe(response);
      };
      this.send('GET', url, status.token).then(forward, () => response.destroy());
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    const stop = async (): Promise<void> => proxy.close().closeAllConnections();
    return { url: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`, stop };
  }

  private get caFile(): string {
    return this.directory.file('certs/apiserver.crt');
  }

  private send(method: string, path: string, token: string, body?: object): Promise<IncomingMessage> {
    const type = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
    const headers = { authorization: `Bearer ${token}`, 'content-type': type };
    return new Promise((resolve, reject) => {
      const sent = request(this.url + path, { method, headers, ca: readFileSync(this.caFile) }, resolve);
      sent.on('error', reject).end(body && JSON.stringify(body));
    });
  }
}
