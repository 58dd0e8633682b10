// What can happen to the data of a firing alert. The situations were chosen to be hard, so their results are not rates.

/** The time at which a target is scraped. Every situation changes at one moment, *the event*. */
export interface Moment {
  /** Seconds since the event. Negative infinity before it. */
  readonly sinceEventS: number;
  /** Seconds since the targets started. Counters grow with it. */
  readonly ageS: number;
  readonly nowMs: number;
}

/** A value that may change over time. */
export type Changing<Value> = Value | ((moment: Moment) => Value);

/** The scrape response of a target. Null while the target is down. */
export type Metrics = Changing<string | null>;

export interface Situation {
  /** The name of the alert and of its job. */
  readonly name: string;
  /** Whether the problem has really ended after the event. */
  readonly isOver: boolean;
  /** Whether Tocsin knowingly gets it wrong. See "Limits" in docs/missing-data.md. */
  readonly isGivenUp?: boolean;
  /** `JOB` stands for a matcher that selects the job. */
  readonly expr: string;
  /** The keys are single letters. */
  readonly targets: Readonly<Record<string, Metrics>>;
  /** The letters of the targets that service discovery lists. Defaults to all, without service discovery. */
  readonly discovered?: Changing<string>;
  /** The letters of the targets in `static_configs` after a reload at the event. Null if the reload removes the job. */
  readonly afterReload?: string | null;
  /** Further fields of the scrape configuration. */
  readonly scrapeConfig?: object;
  /** Whether the targets send their samples by remote write instead of being scraped. */
  readonly isWritten?: boolean;
}

export function getValueAt<Value extends string | null>(value: Changing<Value>, moment: Moment): Value {
  return typeof value === 'function' ? value(moment) : value;
}

/** Returns a value that changes `delayS` seconds after the event. */
function changes<Value extends string | null>(before: Changing<Value>, after: Changing<Value>, delayS = 0) {
  return (moment: Moment): Value => getValueAt(moment.sinceEventS < delayS ? before : after, moment);
}

function listSeries(from: number, to: number, toLines: (index: number) => string): string {
  return Array.from({ length: to - from }, (_, at) => `${toLines(from + at)}\n`).join('');
}

/** Returns series that no rule reads. */
const filler = (count: number, name = 'filler') => listSeries(0, count, (index) => `${name}{i="${index}"} 1`);

/** Returns a target that goes down `delayS` seconds after the event. */
function dies(metrics: Changing<string>, delayS = 0): Metrics {
  return changes<string | null>((moment) => getValueAt(metrics, moment) + filler(10), null, delayS);
}

/** Adds timestamps to the samples, as cAdvisor and federation do. Scrapers write no stale markers for such series. */
function withTimestamps(text: string): Changing<string> {
  return ({ nowMs }) => text.replaceAll('\n', ` ${nowMs}\n`);
}

const BAD = 'x 9\n';
const GOOD = 'x 1\n';
const HONOR_LABELS = { honor_labels: true };

// In these lists, the pod with the index 0 has the problem.
const pods = (from: number, to: number) =>
  listSeries(
    from,
    to,
    (at) => `phase{ns="n",pod="p${at}"} ${at === 0 ? 1 : 0}\nowner{ns="n",pod="p${at}",kind="Set"} 1`,
  );
const containers = (from: number, to: number) =>
  withTimestamps(listSeries(from, to, (at) => `mem{pod="p${at}"} ${at === 0 ? 95 : 10}`));

/** Returns the series of four pods as another collector passes them on. The first pod disappears at the event. */
function forwardedPods(job: string, hasUp: boolean): Metrics {
  const toLines = (at: number): string => {
    const labels = `{job="${job}",instance="p${at}"}`;
    const value = `x${labels} ${at === 0 ? 9 : 1}`;
    return hasUp ? `${value}\nup${labels} 1` : value;
  };
  return changes(withTimestamps(listSeries(0, 4, toLines)), withTimestamps(listSeries(1, 4, toLines)));
}

const failing = ({ ageS }: Moment) => `req_total{code="500"} ${ageS}\nreq_total{code="200"} ${ageS}\n`;
const cured = ({ sinceEventS }: Moment) => `req_total{code="200"} ${Math.max(0, sinceEventS)}\n`;

/** Returns a service whose errors end with a restart, after which it has `seriesAfter` other series instead of 200. */
function restarts(seriesAfter: number): Metrics {
  const restarting = changes<string | null>(null, (moment) => cured(moment) + filler(seriesAfter), 6);
  return changes<string | null>((moment) => failing(moment) + filler(200), restarting);
}

const FOLLOWER = filler(20, 'process');
const leader = (lag: number) => `lag ${lag}\n${filler(60)}${FOLLOWER}`;
const pushedGroup = (job: string) =>
  `push_time_seconds{job="${job}",instance=""} 5\nlast_ok{job="${job}",instance=""} 0\n`;
const PUSHGATEWAY = `pushgateway_build_info 1\n${filler(20)}${pushedGroup('other')}`;
const database = (name: string, lag: number) =>
  `pg_up{server="${name}"} 1\nlag{server="${name}"} ${lag}\n${filler(10, `filler_${name}`)}`;
const OTHER_DATABASES = database('b', 1) + database('c', 1);
const counter = (name: string) => (moment: Moment) => `${name} ${moment.ageS}\n`;

function histogram(isFast: boolean): Changing<string> {
  return ({ ageS }) => `d_bucket{le="1"} ${isFast ? ageS : 0}\nd_bucket{le="5"} ${ageS}\nd_bucket{le="+Inf"} ${ageS}\n`;
}

/** Returns counters that stop at the event, so that their ratio becomes NaN. */
function stalls({ ageS, sinceEventS }: Moment): string {
  const errors = (ageS - Math.max(0, sinceEventS)).toFixed(1);
  return `err_total ${errors}\nall_total ${2 * Number(errors)}\n`;
}

const APPEARS = changes(GOOD, `${GOOD}y 1\n`);

const X = 'x{JOB} > 5';
const MAX_X = 'max by (job) (x{JOB}) > 5';
const POD_PENDING =
  'sum by (ns, pod) (max by (ns, pod) (phase{JOB}) * on (ns, pod) group_left (kind) ' +
  'topk by (ns, pod) (1, max by (ns, pod, kind) (owner{JOB}))) > 0';
const ERRORS = 'rate(req_total{JOB,code="500"}[30s]) > 0.1';
const ERROR_RATIO =
  'sum by (job) (rate(req_total{JOB,code="500"}[30s])) / sum by (job) (rate(req_total{JOB}[30s])) > 0.05';
const AVERAGE = 'avg_over_time(cpu{JOB}[1m]) > 80';
const ERROR_SHARE = 'rate(err_total{JOB}[30s]) / rate(all_total{JOB}[30s]) > 0.05';

/** Prometheus records these for the Tocsin that queries it. The Tocsin that scrapes records them itself. */
export const RECORDING_RULES = [
  { record: 'pod:pending', expr: 'sum by (ns, pod) (phase{job="recorded_pod_deleted"})' },
  { record: 'office:open', expr: 'max(office) == 1' },
];

type Options = Omit<Situation, 'name' | 'isOver' | 'expr' | 'targets'>;

function over(name: string, expr: string, targets: Situation['targets'], options: Options = {}): Situation {
  return { name, isOver: true, expr, targets, ...options };
}

function goesOn(name: string, expr: string, targets: Situation['targets'], options: Options = {}): Situation {
  return { name, isOver: false, expr, targets, ...options };
}

const GIVEN_UP = { isGivenUp: true };
const WRITTEN = { isWritten: true };

/** 29 problems that are over, and 23 that go on. */
export const SITUATIONS: readonly Situation[] = [
  over('value', X, { a: changes(BAD, GOOD) }),
  over('pod_deleted', POD_PENDING, { a: changes(pods(0, 20), pods(1, 20)) }),
  over('namespace_deleted', POD_PENDING, { a: changes(pods(0, 40), pods(1, 15)) }),
  over('container_deleted', 'mem{JOB} > 90', { a: changes(containers(0, 20), containers(1, 20)) }),
  over('node_drained', 'mem{JOB} > 90', { a: changes(containers(0, 20), containers(1, 5)) }),
  over('scale_in', X, { a: dies(BAD), b: GOOD }, { discovered: changes('ab', 'b', 20) }),
  over('scale_to_zero', X, { a: dies(BAD) }, { discovered: changes('a', '', 10) }),
  over('down_target_removed', 'up{JOB} == 0', { a: null, b: GOOD }, { discovered: changes('ab', 'b') }),
  over('down_job_removed', 'up{JOB} == 0', { a: null }, { afterReload: null }),
  over(
    'probe_target_removed',
    'probe_success{JOB} == 0',
    { a: 'probe_success 0\n', b: 'probe_success 1\n' },
    { afterReload: 'b' },
  ),
  over('probe_job_removed', 'probe_success{JOB} == 0', { a: 'probe_success 0\n' }, { afterReload: null }),
  over('restart_fewer_series', ERRORS, { a: restarts(60) }),
  over('restart_same_series', ERRORS, { a: restarts(200) }),
  over('restart_ratio', ERROR_RATIO, { a: restarts(60) }),
  over('only_errors', 'failed{JOB} > 0', { a: changes(`${filler(2, 'failed')}checked 7\n`, 'checked 7\n') }),
  over(
    'rollback',
    ERROR_RATIO,
    { a: dies(failing, 5), b: dies(failing, 5), c: cured, d: cured },
    { discovered: changes('ab', changes('abcd', 'cd', 12)) },
  ),
  over('absent', 'absent(y{JOB})', { a: APPEARS }),
  over('absent_or', 'y{JOB} == 0 or absent(y{JOB})', { a: APPEARS }),
  over('absent_up', 'absent(up{JOB} == 1)', { a: changes(null, GOOD) }),
  over('absent_over_time', 'absent_over_time(y{JOB}[30s]) and on () up{JOB} == 1', { a: APPEARS }),
  over('recorded_pod_deleted', 'pod:pending > 0', { a: changes(pods(0, 20), pods(1, 20)) }),
  over('recorded_office_hours', `${X} and on () office:open`, { a: changes(`${BAD}office 1\n`, `${BAD}office 0\n`) }),
  over(
    'federated_pod_gone',
    'x{job="fed"} > 5',
    { a: forwardedPods('fed', true) },
    { scrapeConfig: HONOR_LABELS, ...GIVEN_UP },
  ),
  over('collector_pod_gone', 'x{job="otel"} > 5', { a: forwardedPods('otel', false) }, { scrapeConfig: HONOR_LABELS }),
  over('too_many_series', 'count by (job) (task{JOB}) > 50', {
    a: changes(filler(100, 'task') + filler(30), filler(5, 'task') + filler(30)),
  }),
  over('leader_changed', 'max by (job) (lag{JOB}) > 5', {
    a: changes(leader(9), FOLLOWER),
    b: changes(FOLLOWER, leader(1)),
  }),
  over('one_failed_scrape', AVERAGE, {
    a: changes('cpu 82\n', changes('cpu 74\n', changes(null, 'cpu 74\n', 9.1), 6)),
  }),
  over('no_failed_scrape', AVERAGE, { a: changes('cpu 82\n', 'cpu 74\n') }),
  over(
    'pushed_group_deleted',
    'last_ok{job="nightly"} == 0',
    { a: changes(PUSHGATEWAY + pushedGroup('nightly'), PUSHGATEWAY) },
    { scrapeConfig: HONOR_LABELS },
  ),

  goesOn('dies', X, { a: dies(BAD) }),
  goesOn(
    'dies_dropped_by_discovery',
    X,
    { a: dies(BAD), b: GOOD },
    { discovered: changes('ab', 'b', 30), ...GIVEN_UP },
  ),
  goesOn(
    'collector_fails',
    'free{JOB} < 5',
    {
      a: changes(
        `free 1\ncollector_success{collector="fs"} 1\n${filler(30)}`,
        `collector_success{collector="fs"} 0\n${filler(30)}`,
      ),
    },
    GIVEN_UP,
  ),
  goesOn('one_database_of_three', 'lag{JOB} > 5', {
    a: changes(database('a', 9) + OTHER_DATABASES, `pg_up{server="a"} 0\n${OTHER_DATABASES}`),
  }),
  goesOn('service_hangs_nan', ERROR_SHARE, { a: stalls }, GIVEN_UP),
  goesOn(
    'exporter_moves',
    POD_PENDING,
    { a: dies(pods(0, 20)), b: pods(0, 20) },
    { discovered: changes('a', changes('', 'b', 50), 5), ...GIVEN_UP },
  ),
  goesOn('empty_response', X, { a: changes(BAD + filler(10), '') }, GIVEN_UP),
  goesOn('or_vector', '(sum(rate(err_total{JOB}[30s])) or vector(0)) > 0.1', { a: dies(counter('err_total')) }),
  goesOn('quantile', 'histogram_quantile(0.99, sum by (le) (rate(d_bucket{JOB}[30s]))) > 1', {
    a: dies(histogram(false)),
    b: histogram(true),
  }),
  goesOn('threshold_dies', 'x{JOB} > on () group_left () limit{JOB}', { a: BAD, b: dies('limit 5\n') }),
  goesOn('topk', 'topk(1, x{JOB}) > 5', { a: dies(BAD), b: GOOD }),
  goesOn('subquery', 'min_over_time(x{JOB}[30s:5s]) > 5', { a: dies(BAD) }),
  goesOn('max_by', MAX_X, { a: dies(BAD), b: GOOD }),
  goesOn('label_replace', 'label_replace(x{JOB}, "instance", "h-$1", "instance", "(.*)") > 5', {
    a: dies(BAD),
    b: GOOD,
  }),
  goesOn('certificate_expires', 'expiry{JOB} - time() < 86400', {
    a: changes(`probe_success 1\nexpiry 5\n${filler(10)}`, `probe_success 0\n${filler(10)}`),
  }),
  goesOn('predict', 'predict_linear(free{JOB}[30s], 3600) < 0', { a: dies(({ ageS }) => `free ${2000 - ageS}\n`) }),
  goesOn('count_bad', 'count(x{JOB} > 5) > 1', { a: dies(BAD), b: BAD }),
  goesOn(
    'instance_dropped',
    X,
    { a: dies(BAD) },
    { scrapeConfig: { metric_relabel_configs: [{ action: 'labeldrop', regex: 'instance' }] } },
  ),
  goesOn('bool', '(x{JOB} > bool 5) == 1', { a: dies(BAD) }),
  goesOn('unless_up', `${X} unless on (instance) up{JOB} == 0`, { a: dies(BAD) }),
  goesOn('too_old', 'time() - last_ok{JOB} > 60', { a: dies('last_ok 5\n') }),
  goesOn('too_low', 'sum(rate(ok_total{JOB}[30s])) < 5', { a: dies(counter('ok_total')) }),
  goesOn('replica_lag_nan', 'lag{JOB} > 5', { a: changes('lag 9\n', 'lag NaN\n') }, GIVEN_UP),
];

/** These are counted separately. Most have the same samples as one of `SITUATIONS`, and the opposite truth. */
export const TWIN_SITUATIONS: readonly Situation[] = [
  over('no_traffic_nan', ERROR_SHARE, { a: stalls }),
  over('healthy_host_down', MAX_X, { a: changes(BAD, GOOD, 15), b: dies(GOOD) }),
  over('interface_down', X, {
    a: changes(`x{disk="a"} 9\nnet_up{device="b"} 0\n${filler(9)}`, `net_up{device="b"} 0\n${filler(9)}`),
  }),
  goesOn('database_dies', X, { a: changes(`${BAD}mysql_up 1\n${filler(50)}`, 'mysql_up 0\n') }),
  goesOn('sender_dies', X, { a: changes(`${BAD}up 1\n`, null), b: changes(`${GOOD}up 1\n`, null) }, WRITTEN),
  goesOn('agent_of_one_host_dies', X, { a: changes(`${BAD}up 1\n`, null), b: `${GOOD}up 1\n` }, WRITTEN),
  goesOn('sender_without_up_dies', X, { a: changes(BAD, null), b: changes(GOOD, null) }, WRITTEN),
  goesOn('one_host_without_up_dies', X, { a: changes(BAD, null), b: GOOD }, { ...WRITTEN, ...GIVEN_UP }),
  goesOn('last_replica_dies', 'count by (job) (up{JOB} == 1) < 2', { a: dies(GOOD) }, GIVEN_UP),
];
