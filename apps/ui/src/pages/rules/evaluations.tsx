import type { RuleEvaluation, RuleEvaluations } from '@tocsin/api/rules';
import { useApi } from '../../api/request.client';
import { useSettings } from '../../browser/settings.client';
import { Loading } from '../../components/states';
import { clockText } from '../../time/format-time';
import { useNow } from '../../time/times';
import { secondsText } from './rules';
import classes from './rules.module.css';

const REFRESH_MS = 5_000;

/** Charts of the last evaluations of a rule, oldest first. */
export function Evaluations({ groupId, ruleId }: { groupId: string; ruleId: string }) {
  const path = `tocsin/v1/rules/${encodeURIComponent(groupId)}/${encodeURIComponent(ruleId)}/evaluations`;
  const { data: answer, error } = useApi<{ data: RuleEvaluations }>(path, { refetchInterval: REFRESH_MS });
  const data = answer?.data.evaluations.toReversed();
  if (data === undefined) return error ? <p className={classes.error}>{error.message}</p> : <Loading />;
  if (data.length === 0) return <p className={classes.note}>Not evaluated yet.</p>;
  return (
    <div className={classes.charts}>
      <BarChart title="Result series" evaluations={data} valueOf={({ samples }) => samples} format={String} />
      <BarChart title="Evaluation time" evaluations={data} valueOf={({ duration }) => duration} format={secondsText} />
    </div>
  );
}

/** Width of a bar with its gap, and height of the chart, px. */
const BAR_WIDTH = 12;
const HEIGHT = 44;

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
        {evaluations.length > 1 && <span className={classes.note}> (max {format(max)})</span>}
      </figcaption>
      <svg width={evaluations.length * BAR_WIDTH} height={HEIGHT} role="img" aria-label={`${title}, last evaluations`}>
        {evaluations.map((evaluation, at) => {
          const height = max === 0 ? 1 : Math.max(1, (valueOf(evaluation) / max) * (HEIGHT - 2));
          const time = clockText(Date.parse(evaluation.time), nowMs, zone, true);
          return (
            <rect
              key={evaluation.time}
              x={at * BAR_WIDTH}
              y={HEIGHT - height}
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
