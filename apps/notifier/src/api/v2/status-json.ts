import type * as api from '@tocsin/api/status';
import type { BuildInfo } from '@tocsin/common/metrics/build-info';
import { compareBytes } from '@tocsin/go/text/strings';
import { formatRfc3339Millis } from '@tocsin/go/time/rfc3339';
import type { InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import { alertmanagerVersion } from '../../pipeline/alertmanager-version';

/** Fields are sorted by name, as Alertmanager sends them. */
export function statusJson(status: {
  original: string;
  build: BuildInfo;
  startedAtMs: number;
  instances: InstanceRegistry | null;
}): api.Status {
  const { branch, buildDate, buildUser, runtime, revision, version } = status.build;
  return {
    cluster: clusterJson(status.instances),
    config: { original: status.original },
    uptime: formatRfc3339Millis(status.startedAtMs),
    versionInfo: { branch, buildDate, buildUser, goVersion: runtime, revision, version: alertmanagerVersion(version) },
  };
}

/** All live notifiers are peers, and never `settling`. `instances`: null while the notifier starts. */
function clusterJson(instances: InstanceRegistry | null): api.Status['cluster'] {
  if (instances === null) return { peers: [], status: 'disabled' };
  const peers = instances.live().map(({ name, address }) => ({ address, name }));
  peers.sort((a, b) => compareBytes(a.name, b.name));
  return { name: instances.self.name, peers, status: 'ready' };
}
