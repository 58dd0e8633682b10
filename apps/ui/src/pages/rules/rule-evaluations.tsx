import type { RuleEvaluation, RuleEvaluations } from '@tocsin/api/rules';
import { useApi } from '../../api/request';
import { PanelSection } from '../../components/screen';
import { useClockFormat } from '../../time/times';
import { formatSeconds } from './rules';
import classes from './rules.module.css';

const REFRESH_MS = 5_000;

/** Charts the result size and duration of a rule's recent evaluations, oldest first. Only Tocsin's evaluator has them. */
export function Evaluations({ groupId, ruleId }: { groupId: string; ruleId: string }) {
  const path = `tocsin/v1/rules/${encodeURIComponent(groupId)}/${encodeURIComponent(ruleId)}/evaluations`;
  const { data: result, error } = useApi<{ data: RuleEvaluations } | null>(path, { refetchInterval: REFRESH_MS });
  const data = result?.data.evaluations.toReversed();
  if (data === undefined && error === null) return null;
  return (
    <PanelSection title="Recent evaluations">
      {data === undefined ? <p className="error">{error?.message}</p> : <Charts data={data} />}
    </PanelSection>
  );
}

function Charts({ data }: { data: readonly RuleEvaluation[] }) {
  if (data.length === 0) return <p className="small-print">Not evaluated yet.</p>;
  return (
    <div className={classes.charts}>
      <BarChart title="Result series" evaluations={data} getValue={({ samples }) => samples} format={String} />
      <BarChart
        title="Evaluation time"
        evaluations={data}
        getValue={({ duration }) => duration}
        format={formatSeconds}
      />
    </div>
  );
}

/** The width of a bar including its gap, and the height of the chart, in pixels. */
const BAR_WIDTH = 8;
const CHART_HEIGHT = 28;

interface BarChartProps {
  readonly title: string;
  readonly evaluations: readonly RuleEvaluation[];
  readonly getValue: (evaluation: RuleEvaluation) => number;
  readonly format: (value: number) => string;
}

function BarChart({ title, evaluations, getValue, format }: BarChartProps) {
  const formatTime = useClockFormat();
  const max = Math.max(...evaluations.map(getValue));
  const last = evaluations.at(-1);
  return (
    <figure>
      <figcaption>
        {title}: <strong>{last === undefined ? '' : format(getValue(last))}</strong>
        {evaluations.length > 1 && <span className="small-print"> (max {format(max)})</span>}
      </figcaption>
      <svg
        width={evaluations.length * BAR_WIDTH}
        height={CHART_HEIGHT}
        role="img"
        aria-label={`${title}, last evaluations`}
      >
        {evaluations.map((evaluation, at) => {
          const height = max === 0 ? 1 : Math.max(1, (getValue(evaluation) / max) * (CHART_HEIGHT - 2));
          const time = formatTime(Date.parse(evaluation.time), true);
          return (
            <rect
              key={evaluation.time}
              x={at * BAR_WIDTH}
              y={CHART_HEIGHT - height}
              width={BAR_WIDTH - 2}
              height={height}
              data-failed={Boolean(evaluation.error)}
            >
              <title>{`${time}: ${evaluation.error || format(getValue(evaluation))}`}</title>
            </rect>
          );
        })}
      </svg>
    </figure>
  );
}
