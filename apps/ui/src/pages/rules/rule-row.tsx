import type { AlertingRule, Rule, RuleEvaluation, RuleEvaluations } from '@tocsin/api/rules';
import { useApi } from '../../api/request.client';
import { formatAddress } from '../../browser/address';
import { useSettings } from '../../browser/local-storage.client';
import { LabelList } from '../../components/label-list';
import { extractExpression } from '../../components/links';
import { ExpandableRow } from '../../components/list-page';
import { Loading } from '../../components/states';
import { plural } from '../../components/texts';
import { formatFilterAddress } from '../../filter/filter-params';
import { LazyConditionGraph } from '../../graph/lazy-condition-graph';
import { getLabel } from '../../live/alert-properties';
import { useShownState } from '../../live/use-live';
import { formatClockTime, formatShortDuration } from '../../time/format-time';
import { TimeFromNow, useNow } from '../../time/times';
import { type RuleEntry, type RuleStatus, formatSeconds } from './rules';
import classes from './rules.module.css';

const LEVELS: Readonly<Record<RuleStatus, 'critical' | 'warning' | 'normal'>> = {
  failing: 'critical',
  firing: 'critical',
  pending: 'warning',
  ok: 'normal',
  unknown: 'normal',
};

interface Props {
  readonly entry: RuleEntry;
  readonly isOpen: boolean;
  readonly onToggle: () => void;
}

/** Renders a rule, which expands to show its expression, error, labels, and recent evaluations. */
export function RuleRow({ entry, isOpen, onToggle }: Props) {
  const { rule, group, status } = entry;
  const isEvaluated = status !== 'unknown';
  const noData = describeNoData(rule);
  return (
    <ExpandableRow
      title={rule.name}
      status={status === 'ok' ? '' : isEvaluated ? status : 'not evaluated yet'}
      level={LEVELS[status]}
      note={group.name}
      summary={rule.lastError || noData || rule.query}
      aside={isEvaluated ? formatSeconds(rule.evaluationTime) : ''}
      asideTitle="Duration of the last evaluation"
      isOpen={isOpen}
      onToggle={onToggle}
    >
      <RuleDetails entry={entry} />
    </ExpandableRow>
  );
}

/** Says how many of the rule's alerts have no data and why, or returns '' if there are none. */
function describeNoData(rule: Rule): string {
  if (rule.type !== 'alerting' || rule.inDoubt === undefined) return '';
  const { alerts, reason } = rule.inDoubt;
  return `No data for ${alerts} ${plural(alerts, 'alert')}${alerts > 1 ? ', for example' : ''}: ${reason}`;
}

function RuleDetails({ entry: { rule, group, status } }: { entry: RuleEntry }) {
  const noData = describeNoData(rule);
  return (
    <>
      <pre>{rule.query}</pre>
      {rule.lastError && <p className="error">{rule.lastError}</p>}
      {noData !== '' && <p className="warning">{noData}</p>}
      <p>
        {rule.type === 'alerting' && rule.duration > 0 ? `for: ${formatShortDuration(rule.duration * 1_000)} · ` : ''}
        interval: {formatShortDuration(group.interval * 1_000)}
        {status !== 'unknown' && (
          <>
            {' '}
            · last evaluation <TimeFromNow ms={Date.parse(rule.lastEvaluation)} /> ago
          </>
        )}
        {' · '}
        {group.file}
      </p>
      <LabelList labels={rule.labels} />
      <p className={classes.links}>
        {rule.type === 'recording' && <a href={formatAddress(['query'], [['expr', rule.query]])}>Show graph</a>}
        {rule.type === 'alerting' && (
          <a href={formatFilterAddress(rule.state === 'firing' ? 'alerts' : 'explain', { alertname: rule.name })}>
            {rule.state === 'firing' ? 'Show alerts' : 'Why is it not firing?'}
          </a>
        )}
      </p>
      {rule.type === 'alerting' && <RuleGraph rule={rule} />}
      <Evaluations groupId={group.id} ruleId={rule.id} />
    </>
  );
}

/** Graphs the rule's series, and highlights the time since its oldest alert started firing. */
function RuleGraph({ rule: { name, query } }: { rule: AlertingRule }) {
  const alerts = useShownState().alerts.filter(
    ({ labels, generatorURL = '' }) =>
      getLabel(labels, 'alertname') === name && extractExpression(generatorURL) === query,
  );
  const [first] = alerts.toSorted((a, b) => a.startsAt - b.startsAt);
  return (
    <LazyConditionGraph expr={query} alert={null} firing={first ? [{ startMs: first.startsAt, endMs: null }] : []} />
  );
}

const REFRESH_MS = 5_000;

/** Charts the result size and duration of a rule's recent evaluations, oldest first. */
function Evaluations({ groupId, ruleId }: { groupId: string; ruleId: string }) {
  const path = `tocsin/v1/rules/${encodeURIComponent(groupId)}/${encodeURIComponent(ruleId)}/evaluations`;
  const { data: result, error } = useApi<{ data: RuleEvaluations }>(path, { refetchInterval: REFRESH_MS });
  const data = result?.data.evaluations.toReversed();
  if (data === undefined) return error ? <p className="error">{error.message}</p> : <Loading />;
  if (data.length === 0) return <p className="small-print">Not evaluated yet.</p>;
  return (
    <div className={classes.charts}>
      <BarChart title="Result series" evaluations={data} valueOf={({ samples }) => samples} format={String} />
      <BarChart
        title="Evaluation time"
        evaluations={data}
        valueOf={({ duration }) => duration}
        format={formatSeconds}
      />
    </div>
  );
}

/** The width of a bar including its gap, and the height of the chart, in pixels. */
const BAR_WIDTH = 12;
const CHART_HEIGHT = 44;

interface BarChartProps {
  readonly title: string;
  readonly evaluations: readonly RuleEvaluation[];
  readonly valueOf: (evaluation: RuleEvaluation) => number;
  readonly format: (value: number) => string;
}

function BarChart({ title, evaluations, valueOf, format }: BarChartProps) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  const max = Math.max(...evaluations.map(valueOf));
  const last = evaluations.at(-1);
  return (
    <figure>
      <figcaption>
        {title}: <strong>{last === undefined ? '' : format(valueOf(last))}</strong>
        {evaluations.length > 1 && <span className="small-print"> (max {format(max)})</span>}
      </figcaption>
      <svg
        width={evaluations.length * BAR_WIDTH}
        height={CHART_HEIGHT}
        role="img"
        aria-label={`${title}, last evaluations`}
      >
        {evaluations.map((evaluation, at) => {
          const height = max === 0 ? 1 : Math.max(1, (valueOf(evaluation) / max) * (CHART_HEIGHT - 2));
          const time = formatClockTime(Date.parse(evaluation.time), nowMs, zone, true);
          return (
            <rect
              key={evaluation.time}
              x={at * BAR_WIDTH}
              y={CHART_HEIGHT - height}
              width={BAR_WIDTH - 3}
              height={height}
              data-failed={Boolean(evaluation.error)}
            >
              <title>{`${time}: ${evaluation.error || format(valueOf(evaluation))}`}</title>
            </rect>
          );
        })}
      </svg>
    </figure>
  );
}
