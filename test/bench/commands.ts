import { spawnSync } from 'node:child_process';
import { PROGRAM } from '../support/tocsin';
import { TempDirectory } from '../support/temp-directory';
import { type BenchRun } from './bench-case';
import { percentile } from './measure';
import { type CaseResult, type Values } from './report';

const RUNS = 7;
const RECEIVERS = 400;

/** Commands that end at once, each in a new process. The peer of `check config` is `amtool`. */
export const commands: BenchRun = async ({ options, progress }) => {
  const folder = new TempDirectory();
  try {
    const small = folder.write('small.yml', configOf(1));
    const large = folder.write('large.yml', configOf(RECEIVERS));
    const cases: Record<string, { ours: string[]; peer: string[] }> = {
      '--version': { ours: ['--version'], peer: ['--version'] },
      'check config, 1 receiver': { ours: ['check', 'config', small], peer: ['check-config', small] },
      [`check config, ${RECEIVERS} receivers`]: { ours: ['check', 'config', large], peer: ['check-config', large] },
    };
    return Object.entries(cases).map(([name, { ours, peer }]): CaseResult => {
      progress(name);
      const byTarget = new Map<string, Values>();
      if (!options.peerOnly) byTarget.set('tocsin', measure(PROGRAM, ours));
      if (options.peer || options.peerOnly) byTarget.set('amtool', measure('amtool', peer));
      return { name, byTarget };
    });
  } finally {
    await folder.stop();
  }
};

/** The median CPU time of some runs. */
function measure(program: string, args: readonly string[]): Values {
  const seconds = Array.from({ length: RUNS }, () => cpuSecondsOf(program, args));
  return { 'CPU s': percentile(seconds, 50) };
}

function cpuSecondsOf(program: string, args: readonly string[]): number {
  const script = '"$@" > /dev/null && times';
  const { stdout, stderr, status } = spawnSync('sh', ['-c', script, 'sh', program, ...args], { encoding: 'utf8' });
  if (status !== 0) throw new Error(`${program} ${args.join(' ')}: ${stderr}`);
  return readChildCpuSeconds(stdout);
}

/** Parses the output of the shell's `times`, whose second line has the CPU time of its children: `0m0.14s 0m0.03s`. */
export function readChildCpuSeconds(output: string): number {
  const [, children = ''] = output.split('\n');
  const times = [...children.matchAll(/(\d+)m([\d.]+)s/g)].map(
    ([, minutes, rest]) => 60 * Number(minutes) + Number(rest),
  );
  return times.reduce((sum, time) => sum + time, 0);
}

/** Each receiver has texts of its own. */
function configOf(receivers: number): string {
  const teams = Array.from({ length: receivers }, (_, n) => `team-${n}`);
  const routes = teams.map(
    (team) => `{ receiver: ${team}, matchers: ['team="${team}"', 'severity=~"critical|warning"'] }`,
  );
  return `
global: { smtp_smarthost: 'mail.example.org:25', smtp_from: alerts@example.org }
route:
  receiver: team-0
  group_by: [alertname, cluster]
  routes:
${routes.map((route) => `    - ${route}\n`).join('')}
receivers:
${teams.map(receiverOf).join('')}`;
}

const receiverOf = (team: string) => `  - name: ${team}
    slack_configs:
      - api_url: https://hooks.example.org/${team}
        channel: '#${team}'
        title: '{{ .CommonLabels.alertname }} for ${team}'
        text: |
          {{ range .Alerts }}{{ .Annotations.summary }}
          {{ end }}
    email_configs:
      - to: ${team}@example.org
        headers: { Subject: '[{{ .Status | toUpper }}] ${team}' }
    webhook_configs:
      - url: http://hooks.example.org/${team}
    pagerduty_configs:
      - routing_key: 0123456789abcdef0123456789abcdef
        description: '{{ .CommonAnnotations.summary }} ${team}'
`;
