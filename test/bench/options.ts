import { parseArgs } from 'node:util';

const BENCHES = [
  'company',
  'sizing',
  'storm',
  'faults',
  'ingest',
  'groups',
  'read',
  'inhibition',
  'silences',
  'schedules',
  'restart',
  'idle',
  'commands',
  'backtest',
  'report',
  'templates',
  'rules',
  'page',
  'promql',
  'metrics-store',
  'metrics',
  'remote-write',
  'samples',
  'history',
  'scrape',
  'push',
  'own-rules',
] as const;
export type Bench = (typeof BENCHES)[number];

export interface BenchOptions {
  /** Null for the default comparison. */
  bench: Bench | null;
  /** Run the same load on the peer, too. The default comparison always does. */
  peer: boolean;
  /** The path or command of Alertmanager. Null if it is to be found on the PATH. */
  alertmanager: string | null;
  /** The path or command of vmalert. */
  vmalert: string;
  /** Also run the workloads of the comparison that take many minutes. */
  long: boolean;
  /** Also measure and print the project's goals. */
  all: boolean;
  /** How often the comparison runs each workload on each program. Null for each workload's default. */
  runs: number | null;
  /** Multiplies the size of the workloads in the comparison, `company`, `history`, `sizing`, and `storm`. */
  scale: number;
  /** The workloads of the comparison, the storms, or the faults. Null for all of them. */
  only: readonly string[] | null;
  /** The programs that the storms run against. Null for all of them. */
  programs: readonly string[] | null;
  /** Add silences, an inhibition rule, an open web UI, and a `kill -9` to each storm. */
  hard: boolean;
  /** The memory limit of each process in a storm. */
  memoryMib: number;
  /** How many scenarios of `faults` run at the same time. */
  parallel: number;
  /** Write the results into the documentation. */
  write: boolean;
  /** Run the load only on the peer. */
  peerOnly: boolean;
  /** Run Tocsin's notifier on a Redis of its own, whose CPU is counted. */
  redis: boolean;
  /** Redis writes its append-only file, as in the compose file. */
  aof: boolean;
  /** Numbers of alerts to measure with. Null: the default of the benchmark. */
  alerts: readonly number[] | null;
  groups: readonly number[] | null;
  batches: readonly number[];
  rules: readonly number[] | null;
  series: readonly number[] | null;
  /** Length of the history of metrics. */
  minutes: number;
  /** Number of concurrent HTTP connections. */
  connections: number;
  json: boolean;
}

export const USAGE = `npm run bench [-- options]

Compares Tocsin with Alertmanager and vmalert, in one process and with Redis.
This takes 11 to 17 minutes on two idle cores.

  --peer PATH       the Alertmanager to compare with. Default: alertmanager or prometheus-alertmanager on the PATH
  --vmalert PATH    the vmalert to compare with. Default: the one on the PATH
  --only NAME,…     run only these workloads: start, idle, ingest, groups, silences, rules, overload, quiet-rules
  --long            also run quiet-rules, which takes ten more minutes
  --runs N          how often to run each workload on each program. Default: 3, and 1 for idle and the rules
  --scale X         multiply the size of each workload, such as 0.1 for a quick trial
  --write           write the table and the chart into the documentation
  --all             also measure the project's own goals, which takes about an hour

Other benchmarks: npm run bench -- BENCH [options]
  company   100 teams beside Alertmanager; takes --peer PATH, --runs, --scale, and --write; about 6 minutes
  sizing    memory and CPU time for each number of alerts, groups, rules, and series; takes --scale and --write
  storm     whether other alerts are notified on time during a flood, beside Alertmanager; about 15 minutes
  faults    lost, late, and repeated notifications while a replica or Redis fails, beside the peers; about 8 minutes
  ingest    POST /api/v2/alerts: first send, and re-sends with a later endsAt
  groups    groups due at the same time, each with one notification to a webhook
  read      GET /api/v2/alerts
  inhibition  one flush of all groups: 20 000 targets, one rule with 1 000 sources
  silences  creates 5 000 silences with regular expressions, then sends alerts until all groups are notified
  schedules GET /api/tocsin/v1/schedules with 1 000 live overrides; no peer
  restart   kill -9 and start again: time until ready, kept alerts and silences, repeated notifications
  idle      CPU time of a minute without work
  commands  tocsin --version and check config, with 1 and 400 receivers; the peer is amtool
  backtest  tocsin backtest of a week with 10 000 alerts, 200 of which fire throughout; no peer
  report    reports over 200 000 timeline events, and the slowest notification meanwhile; no peer
  history   queries over 35 days of a company's timeline; takes --scale, and --only disk or redis; no peer
  page      the web UI in headless Chromium with 20 000 alerts and 5 000 silences, and with 2 000 routes
  templates rendering a Slack message and a mail, in the process of the benchmark: no server, no peer
  promql    parsing, printing and evaluating expressions, in the process of the benchmark; the peer is Prometheus
  metrics   the metrics source: all of the next five, about 20 minutes. The peer is Prometheus, at the same time
  remote-write  100 000 series every 15 s for 2 min
  samples   an hour of samples at full speed, their size on disk, and a start with them after kill -9
  scrape    100 targets with 1 000 series each, every 15 s for 2.5 min
  push      pushes of metrics to known and to new groups; the peer is Pushgateway
  own-rules  rules without a result on the server's own metrics, every 15 s for 1.5 min
  metrics-store  100 000 series in memory, in the process of the benchmark: new series, samples, queries; no peer
  rules     10 000 rules without result and with one firing series each, then one rule with many; the peer is vmalert

Their options
  --peer [PATH]     run the same load on Alertmanager (rules: vmalert, push: Pushgateway), too, and print ratios
  --peer-only       run the load only on the peer
  --redis           run Tocsin's notifier with its own Redis (its CPU time and memory count). Default: embedded state
  --no-aof          run that Redis without an append-only file
  --alerts N,…      ingest: 10000,100000; read, inhibition, silences, page: 20000; restart, backtest: 10000;
                    rules: 0,1,1000,10000,50000, series of a rule (0 and 1: of each of 10 000)
  --groups N,…      groups: 1000,10000
  --batch N,…       alerts per request. Default 64,256 for ingest (the others use 256)
  --rules N,…       own-rules: 10000
  --series N,…      samples: 100000
  --minutes N       samples: length of what is sent. Default 60
  --connections N   concurrent requests. Default 4
  --json            print the result as JSON

Options of storm, which also takes --peer PATH, --scale, and --write
  --only NAME,…     one-group, one-name, many-names, same-receiver, churn, hanging, slow, rule
  --programs NAME,… tocsin, redis, alertmanager
  --memory MIB      the memory limit of each process. Default 1024
  --hard            add 1 000 silences, an inhibition rule, an open web UI, and a kill -9

Options of faults, which also takes --peer PATH, --vmalert PATH, and --write
  --only NAME,…     none, queries-rejected, queries-dropped, scrapes-dropped, revoked-secret, hanging, two-of-three,
                    slow-receiver, redis-restart, redis-flapping, redis-full, redis-hovering, redis-slow, redis-split
  --parallel N      how many scenarios run at the same time. Default 4
`;

/** Parses the command line. Throws an error with a message for the user. */
export function parseOptions(args: readonly string[]): BenchOptions | 'help' {
  const { values, positionals } = parseArgs({
    args: attachPeerPath(args),
    allowPositionals: true,
    options: {
      peer: { type: 'string' },
      vmalert: { type: 'string', default: 'vmalert' },
      long: { type: 'boolean', default: false },
      all: { type: 'boolean', default: false },
      runs: { type: 'string' },
      scale: { type: 'string', default: '1' },
      only: { type: 'string' },
      programs: { type: 'string' },
      hard: { type: 'boolean', default: false },
      memory: { type: 'string', default: '1024' },
      parallel: { type: 'string', default: '4' },
      write: { type: 'boolean', default: false },
      'peer-only': { type: 'boolean', default: false },
      redis: { type: 'boolean', default: false },
      'no-aof': { type: 'boolean', default: false },
      alerts: { type: 'string' },
      groups: { type: 'string' },
      batch: { type: 'string', default: '64,256' },
      rules: { type: 'string' },
      series: { type: 'string' },
      minutes: { type: 'string', default: '60' },
      connections: { type: 'string', default: '4' },
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
    },
  });
  if (values.help) return 'help';
  const bench = BENCHES.find((name) => name === positionals[0]);
  if (positionals.length > 1 || (bench === undefined && positionals.length > 0)) {
    throw new Error(`name one benchmark: ${BENCHES.join(', ')}`);
  }
  const scale = Number(values.scale);
  if (!(scale > 0 && scale <= 10)) throw new Error(`--scale: "${values.scale}" is not a number above 0 and up to 10`);
  const isComplete = values.only === undefined && values.programs === undefined && !values.hard;
  const hasGuide =
    bench === 'company' ||
    bench === 'sizing' ||
    (isComplete && (bench === undefined || bench === 'storm' || bench === 'faults'));
  if (values.write && !hasGuide)
    throw new Error(
      '--write works only for the complete comparison, the complete tables of storms and faults, company, and sizing',
    );
  return {
    bench: bench ?? null,
    peer: values.peer !== undefined,
    alertmanager: values.peer === undefined || values.peer === '' ? null : values.peer,
    vmalert: values.vmalert,
    long: values.long,
    all: values.all,
    runs: values.runs === undefined ? null : numbers('--runs', values.runs, 100)[0]!,
    scale,
    only: values.only?.split(',') ?? null,
    programs: values.programs?.split(',') ?? null,
    hard: values.hard,
    memoryMib: numbers('--memory', values.memory, 65_536, 128)[0]!,
    parallel: numbers('--parallel', values.parallel, 100)[0]!,
    write: values.write,
    peerOnly: values['peer-only'],
    redis: values.redis,
    aof: !values['no-aof'],
    alerts: values.alerts === undefined ? null : numbers('--alerts', values.alerts, 1_000_000, 0),
    groups: values.groups === undefined ? null : numbers('--groups', values.groups, 100_000),
    batches: numbers('--batch', values.batch, 10_000),
    rules: values.rules === undefined ? null : numbers('--rules', values.rules, 100_000),
    series: values.series === undefined ? null : numbers('--series', values.series, 1_000_000),
    minutes: numbers('--minutes', values.minutes, 1_440)[0] ?? 60,
    connections: numbers('--connections', values.connections, 256)[0] ?? 4,
    json: values.json,
  };
}

/** Returns the items with these names, or all items if `names` is null. Throws if a name is unknown. */
export function selectByName<Item extends { name: string }>(
  flag: string,
  items: readonly Item[],
  names: readonly string[] | null,
): readonly Item[] {
  if (names === null) return items;
  return names.map((name) => {
    const item = items.find((one) => one.name === name);
    if (item) return item;
    throw new Error(`${flag}: "${name}" is not one of ${items.map((one) => one.name).join(', ')}`);
  });
}

/** Rewrites `--peer` and `--peer PATH` as `--peer=` and `--peer=PATH`, because `parseArgs` has no optional values. */
function attachPeerPath(args: readonly string[]): string[] {
  const at = args.indexOf('--peer');
  if (at === -1) return [...args];
  const next = args[at + 1];
  const hasPath = next !== undefined && !next.startsWith('-') && !BENCHES.some((name) => name === next);
  return hasPath ? args.toSpliced(at, 2, `--peer=${next}`) : args.with(at, '--peer=');
}

function numbers(flag: string, text: string, most: number, least = 1): number[] {
  return text.split(',').map((item) => {
    const number = Number(item);
    if (!Number.isInteger(number) || number < least || number > most) {
      throw new Error(`${flag}: ${JSON.stringify(item)} is not a whole number from ${least} to ${most}`);
    }
    return number;
  });
}
