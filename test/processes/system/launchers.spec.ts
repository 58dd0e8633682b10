import { freePort } from '@tocsin/common/testing/free-port';
import { afterEach, describe, expect, it } from 'vitest';
import { RunningProcess } from '../../support/process';
import { Started } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { PROGRAM } from '../../support/tocsin';
import { waitFor } from '../../support/wait-for';

const started = new Started();
afterEach(() => started.stopAll());

const CONFIG = 'route: {receiver: team}\nreceivers: [{name: team}]\n';

/** What prometheus-operator passes for one replica and Alertmanager 0.34, with every setting of the custom resource that
 *  adds a flag. `DIR` and `PORT` are replaced. */
const OPERATOR = [
  '--config.file=DIR/alertmanager.yml',
  '--storage.path=DIR/data',
  '--data.retention=120h',
  '--cluster.listen-address=',
  '--web.listen-address=127.0.0.1:PORT',
  '--web.external-url=http://alertmanager.example/alerts',
  '--enable-feature=classic-mode',
  '--web.route-prefix=/',
  '--web.get-concurrency=10',
  '--silences.max-silences=100',
  '--silences.max-per-silence-bytes=4096',
  '--dispatch.start-delay=0s',
  '--log.level=debug',
  '--log.format=json',
  '--cluster.advertise-address=10.0.0.1:9094',
  '--cluster.gossip-interval=200ms',
  '--cluster.pushpull-interval=1m',
  '--cluster.peer-timeout=15s',
  '--cluster.peer-name=alertmanager-main-0',
  '--cluster.label=monitoring/main',
  '--cluster.peer=alertmanager-main-0.alertmanager-operated:9094',
  '--cluster.reconnect-timeout=5m',
  '--web.config.file=DIR/web-config.yaml',
  '--cluster.tls-config=DIR/cluster-tls-config.yaml',
];

/** The same for a resource without settings and an old Alertmanager. */
const OLD_OPERATOR = OPERATOR.filter((flag) =>
  /config\.file=DIR\/alert|storage|retention|listen-address|route-prefix|cluster\.(?:peer=|reconnect)/.test(flag),
);

/** What the chart `alertmanager` passes for one replica. It has no flag for the address. */
const CHART = [
  '--storage.path=DIR/data',
  '--config.file=DIR/alertmanager.yml',
  '--web.listen-address=127.0.0.1:PORT',
  '--web.external-url=http://alertmanager.example',
];

describe('the built program, started like Alertmanager', () => {
  it.each([
    ['prometheus-operator with all settings', OPERATOR],
    ['prometheus-operator for an old Alertmanager', OLD_OPERATOR],
    ['the Helm chart', CHART],
  ])('runs with the arguments of %s', async (_, flags) => {
    const directory = await started.add(new TempDirectory());
    directory.write('alertmanager.yml', CONFIG);
    directory.write('web-config.yaml', '{}\n');
    const port = await freePort();
    const args = flags.map((flag) => flag.replace('DIR', directory.path).replace('PORT', String(port)));
    const program = await RunningProcess.spawn({ command: PROGRAM, args, env: { REDIS_URL: '' }, cwd: directory.path });
    await started.add(program);
    const isReady = async () => program.hasEnded || (await fetch(`http://127.0.0.1:${port}/-/ready`)).ok;
    await waitFor('the notifier to be ready', isReady);
    expect(program.hasEnded, program.tail()).toBe(false);
  });
});
