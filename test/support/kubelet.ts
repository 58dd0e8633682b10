import { mkdirSync, mkdtempSync, readdirSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { freePort } from '@tocsin/common/testing/free-port';
import type { KubernetesApi } from './kubernetes';
import { RunningProcess } from './process';
import { TempDirectory } from './temp-directory';
import { PROGRAM } from './tocsin';

type Component = 'notifier' | 'evaluator';

interface PodTemplate {
  readonly spec: {
    readonly serviceAccountName: string;
    readonly automountServiceAccountToken: boolean;
    readonly volumes: readonly { readonly name: string; readonly secret?: { readonly secretName: string } }[];
    readonly containers: readonly [Container];
  };
}

interface Container {
  readonly args: readonly string[];
  readonly env?: readonly { readonly name: string; readonly value: string }[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
}

interface Pod {
  readonly template: PodTemplate;
  readonly process: RunningProcess;
  /** The pod's way to the Kubernetes API. Null if it has no token. */
  readonly proxy: { stop(): Promise<void> } | null;
}

/**
 * Stands in for the StatefulSet controller and the kubelet, for the release `tocsin` in one namespace.
 *
 * It runs one pod of each StatefulSet as a process of the built program. Mount paths become temporary directories, and
 * the addresses of Services become free ports on 127.0.0.1.
 */
export class Kubelet {
  private readonly pods = new Map<Component, Pod>();
  private readonly directory = new TempDirectory();

  private constructor(
    private readonly api: KubernetesApi,
    private readonly namespace: string,
    /** The `HOST:PORT` of each component. */
    readonly addresses: Readonly<Record<Component, string>>,
  ) {}

  static async create(api: KubernetesApi, namespace: string): Promise<Kubelet> {
    const addresses = { notifier: `127.0.0.1:${await freePort()}`, evaluator: `127.0.0.1:${await freePort()}` };
    return new Kubelet(api, namespace, addresses);
  }

  getProcess(component: Component): RunningProcess {
    return this.pods.get(component)!.process;
  }

  /** Updates the mounted Secrets, and replaces each pod whose template has changed. Throws if a new pod exits. */
  async sync(): Promise<void> {
    for (const component of ['notifier', 'evaluator'] as const) {
      const path = `/apis/apps/v1/namespaces/${this.namespace}/statefulsets/tocsin-${component}`;
      const { template } = (await this.api.call<{ spec: { template: PodTemplate } }>('GET', path)).spec;
      await this.mountSecrets(component, template);
      const running = this.pods.get(component);
      if (isDeepStrictEqual(running?.template, template)) continue;
      if (running !== undefined) await stopPod(running);
      this.pods.set(component, await this.startPod(component, template));
    }
  }

  async stop(): Promise<void> {
    await Promise.all([...this.pods.values()].map(stopPod));
    await this.directory.stop();
  }

  private async startPod(component: Component, template: PodTemplate): Promise<Pod> {
    const { serviceAccountName, automountServiceAccountToken, containers } = template.spec;
    const [{ args, env = [] }] = containers;
    const proxy = automountServiceAccountToken ? await this.api.startProxy(this.namespace, serviceAccountName) : null;
    const variables = Object.fromEntries(env.map(({ name, value }) => [name, this.localize(component, value)]));
    const localArgs = args.map((arg) => this.localize(component, arg));
    localArgs.push(`--web.listen-address=${this.addresses[component]}`);
    localArgs.push(`--storage.path=${this.directory.file(`${component}/data`)}`);
    if (proxy !== null) localArgs.push(`--kubernetes.url=${proxy.url}`);
    const options = { command: PROGRAM, args: localArgs, env: { REDIS_URL: '', ...variables }, startLimitMs: 120_000 };
    return { template, proxy, process: await RunningProcess.start(options) };
  }

  private async mountSecrets(component: Component, { spec }: PodTemplate): Promise<void> {
    for (const { name, mountPath } of spec.containers[0].volumeMounts) {
      const secret = spec.volumes.find((volume) => volume.name === name)?.secret;
      if (secret === undefined) continue;
      const path = `/api/v1/namespaces/${this.namespace}/secrets/${secret.secretName}`;
      const { data = {} } = await this.api.call<{ data?: Record<string, string> }>('GET', path);
      const textsByName = new Map<string, string>();
      for (const [file, encoded] of Object.entries(data)) {
        textsByName.set(file, this.localize(component, Buffer.from(encoded, 'base64').toString()));
      }
      swapFiles(this.localize(component, mountPath), textsByName);
    }
  }

  private localize(component: Component, text: string): string {
    return text
      .replaceAll('/etc/', `${this.directory.file(component)}/etc/`)
      .replaceAll('tocsin-notifier:9093', this.addresses.notifier)
      .replaceAll('tocsin-evaluator:8880', this.addresses.evaluator);
  }
}

async function stopPod({ process, proxy }: Pod): Promise<void> {
  await process.stop(30_000);
  await proxy?.stop();
}

/** Replaces the files of a volume through the symbolic link `..data`. Source: the kubelet's `AtomicWriter`. */
function swapFiles(volume: string, textsByName: ReadonlyMap<string, string>): void {
  mkdirSync(volume, { recursive: true });
  const version = mkdtempSync(join(volume, '..version-'));
  for (const [name, text] of textsByName) writeFileSync(join(version, name), text);
  symlinkSync(basename(version), join(volume, '..data_tmp'));
  renameSync(join(volume, '..data_tmp'), join(volume, '..data'));
  const linked = readdirSync(volume).filter((name) => !name.startsWith('..'));
  for (const name of textsByName.keys()) {
    if (!linked.includes(name)) symlinkSync(join('..data', name), join(volume, name));
  }
  for (const name of linked) {
    if (!textsByName.has(name)) rmSync(join(volume, name));
  }
}
