import { unique } from '@tocsin/common/collections';
import { runInSlices } from '@tocsin/common/time/slices';
import { type Manifest, readFilesInManifest, formatResourceName, extractTexts } from '@tocsin/config/manifests';
import { listFlags } from '../command-line/command';
import { parseFlags } from '../command-line/parse-flags';
import { SERVER_COMMANDS } from '../servers/commands';

/**
 * The parts of Tocsin's rendered Helm chart that `tocsin check config` checks in addition to alertmanager.yml. An
 * error in them would prevent a server from starting.
 */
interface ChartContents {
  /** One complete message for each StatefulSet with invalid flags. */
  readonly flagErrors: readonly string[];
  /** The text of each evaluator's `prometheus.yaml`, unless it is empty. */
  readonly prometheusConfigs: readonly string[];
  /** The different texts of `access.yaml`. */
  readonly accessFiles: readonly string[];
}

/** Reads server flags and Prometheus configurations from `helm template` output. Ignores other charts' manifests. */
export async function readChartContents(text: string): Promise<ChartContents> {
  const manifests: Manifest[] = [];
  const collect = (manifest: Manifest): [] => {
    const app = manifest.document.textAt(manifest.place, 'metadata', 'labels', 'app.kubernetes.io/name');
    if (app === 'tocsin') manifests.push(manifest);
    return [];
  };
  await runInSlices(extractTexts(text, collect));
  const secrets = manifests.filter(({ kind }) => kind === 'Secret');
  return {
    flagErrors: manifests.filter(({ kind }) => kind === 'StatefulSet').flatMap(checkFlags),
    prometheusConfigs: secrets.flatMap((secret) => readFilesInManifest(secret).get('prometheus.yaml') || []),
    accessFiles: unique(secrets.flatMap((secret) => readFilesInManifest(secret).get('access.yaml') ?? [])),
  };
}

function checkFlags(manifest: Manifest): string[] {
  const { document, place } = manifest;
  const [container] = document.itemsAt(place, 'spec', 'template', 'spec', 'containers');
  const [name, ...args] = document.itemsAt(container, 'args').map((arg) => document.textAt(arg));
  const command = SERVER_COMMANDS.find((one) => one.name === name);
  if (command === undefined) return [];
  // Kubernetes replaces `$(NAME)` with an environment variable, whose value is unknown here.
  const literalArgs = args.filter((arg) => !arg.includes('$('));
  const parsed = parseFlags(listFlags(command), literalArgs, {});
  return parsed.ok ? [] : [`StatefulSet ${formatResourceName(manifest)}: ${parsed.error}`];
}
