import type { AlertingRule, Rule } from '@tocsin/api/rules';
import { formatAddress } from '../../browser/address';
import { ExpandableRow } from '../../components/expandable-row';
import { LabelList } from '../../components/label-list';
import { expressionIn } from '../../components/links';
import { plural } from '../../components/wording';
import { addressWith } from '../../filter/filter-params';
import { LazyConditionGraph } from '../../graph/lazy-condition-graph';
import { SourceLink } from '../../graph/source-link';
import { labelOf } from '../../live/alert-properties';
import { useShown } from '../../live/use-live';
import { durationText } from '../../time/format-time';
import { TimeFromNow } from '../../time/times';
import { Evaluations } from './evaluations';
import { type RuleEntry, type RuleStatus, secondsText } from './rules';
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

/** One rule; opened, also its expression, error, labels and last evaluations. */
export function RuleRow({ entry, isOpen, onToggle }: Props) {
  const { rule, group, status } = entry;
  const isEvaluated = status !== 'unknown';
  const doubt = doubtText(rule);
  return (
    <ExpandableRow
      title={rule.name}
      status={status === 'ok' ? '' : isEvaluated ? status : 'not evaluated yet'}
      level={LEVELS[status]}
      note={group.name}
      summary={rule.lastError || doubt || rule.query}
      aside={isEvaluated ? secondsText(rule.evaluationTime) : ''}
      asideTitle="Duration of the last evaluation"
      isOpen={isOpen}
      onToggle={onToggle}
    >
      <RuleDetails entry={entry} />
    </ExpandableRow>
  );
}

/** '' if no alert of the rule is in doubt. */
function doubtText(rule: Rule): string {
  if (rule.type !== 'alerting' || rule.inDoubt === undefined) return '';
  const { alerts, reason } = rule.inDoubt;
  return `${alerts} ${plural(alerts, 'alert')} in doubt${alerts > 1 ? ', for example' : ''}: ${reason}`;
}

function RuleDetails({ entry: { rule, group, status } }: { entry: RuleEntry }) {
  const doubt = doubtText(rule);
  return (
    <>
      <pre>{rule.query}</pre>
      {rule.lastError && <p className={classes.error}>{rule.lastError}</p>}
      {doubt !== '' && <p className={classes.doubt}>{doubt}</p>}
      <p>
        {rule.type === 'alerting' && rule.duration > 0 ? `for: ${durationText(rule.duration * 1_000)} · ` : ''}interval:{' '}
        {durationText(group.interval * 1_000)}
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
        {rule.type === 'alerting' && <a href={addressWith('alerts', { alertname: rule.name })}>Show alerts</a>}
      </p>
      {rule.type === 'alerting' && <RuleGraph rule={rule} />}
      <Evaluations groupId={group.id} ruleId={rule.id} />
    </>
  );
}

/** What the rule looks at, and since when its alerts have been firing. */
function RuleGraph({ rule: { name, query } }: { rule: AlertingRule }) {
  const alerts = useShown().alerts.filter(
    ({ labels, generatorURL = '' }) => labelOf(labels, 'alertname') === name && expressionIn(generatorURL) === query,
  );
  const [first] = alerts.toSorted((a, b) => a.startsAt - b.startsAt);
  return (
    <LazyConditionGraph expr={query} alert={null} firing={first ? [{ startMs: first.startsAt, endMs: null }] : []}>
      {first?.generatorURL !== undefined && <SourceLink generatorURL={first.generatorURL} />}
    </LazyConditionGraph>
  );
}
