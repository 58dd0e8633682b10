import { canProduce, extractExpression } from '@tocsin/api/alert-origin';
import type { Labels } from '@tocsin/api/labels';
import type { Alert } from '@tocsin/api/live-events';
import type { AlertingRule } from '@tocsin/api/rules';
import { filterEntries } from '@tocsin/common/records';
import { readAlertName } from '@tocsin/labels/label-set';
import { Fragment } from 'react';
import { formatQueryAddress } from '../../browser/address';
import { BellIcon, BookIcon, GraphIcon, NoDataIcon } from '../../components/icons';
import { LinkButton } from '../../components/link-button';
import { toSafeUrl } from '../../components/links';
import { Fact } from '../../components/page-layout';
import { ButtonRow, Facts, Folded, Panel, PanelSection } from '../../components/screen';
import { Note } from '../../components/tones';
import { formatFilterAddress } from '../../features/filter/filter-params';
import { LazyConditionGraph } from '../../features/graph/lazy-condition-graph';
import { getLabel } from '../../live/alert-properties';
import { useShownState } from '../../live/use-live';
import { formatReceiverAddress } from '../../features/receivers/receiver-parts';
import { formatShortDuration } from '../../time/format-time';
import { ClockTime, TimeFromNow } from '../../time/times';
import { Evaluations } from './rule-evaluations';
import { RuleState } from './rule-list';
import { describeNoData, type FiringHistory, listFiringPeriods } from './rule-summary';
import { formatSeconds, type RuleEntry } from './rules';
import classes from './rules.module.css';

interface Props {
  readonly entry: RuleEntry;
  readonly history: FiringHistory | null;
  readonly onBack: () => void;
}

/** Renders a rule's state, graph, expression, settings, and recent evaluations. */
export function RulePanel({ entry, history, onBack }: Props) {
  const { rule, group, status } = entry;
  const alerting = rule.type === 'alerting' ? rule : null;
  const { alerts: all, groups, evaluator } = useShownState();
  const alerts = alerting?.state === 'firing' ? all.filter((alert) => isAlertOfRule(alert, alerting)) : [];
  const startMs = alerts.reduce((earliestMs, { startsAt }) => Math.min(earliestMs, startsAt), Infinity);
  const firing = alerts.length === 0 ? [] : [{ startMs, endMs: null }];
  const receivers = new Set(alerts.flatMap((alert) => alert.groups.flatMap((id) => groups.get(id)?.receiver ?? [])));
  const noData = describeNoData(rule);
  const isOnLogs = rule.datasourceType === 'vlogs';
  const hasGraph = !isOnLogs && evaluator.hasMetrics !== false;
  return (
    <Panel title={rule.name} label="Rule" back={{ to: 'Rules', onBack }}>
      <p className="dimmed">
        {group.name} · {group.file}
      </p>
      <div className={classes.state}>
        <RuleState entry={entry} periods={history && listFiringPeriods(history, rule)} />
        {alerts.length > 0 && (
          <span>
            Firing since <ClockTime at={startMs} />
          </span>
        )}
      </div>
      {rule.lastError && <Note tone="critical">{rule.lastError}</Note>}
      {rule.warnings?.map((warning) => (
        <Note key={warning} tone="warning">
          Warning from the datasource: {warning}
        </Note>
      ))}
      {noData !== '' && (
        <Note tone="warning" icon={<NoDataIcon />}>
          {noData}
        </Note>
      )}
      <ButtonRow>
        {alerting === null && hasGraph && (
          <LinkButton leftSection={<GraphIcon />} href={formatQueryAddress(rule.query)}>
            Show graph
          </LinkButton>
        )}
        {alerting !== null && <AlertLinks rule={alerting} />}
      </ButtonRow>
      {alerting !== null && hasGraph && status !== 'failing' && (
        <LazyConditionGraph rule={alerting} alert={null} firing={firing} />
      )}
      <PanelSection title={isOnLogs ? 'LogsQL expression' : 'Expression'}>
        <pre className="code-block">{rule.query}</pre>
      </PanelSection>
      <PanelSection title="Details">
        <Facts>
          {alerting !== null && <Fact name="Fires after">{formatShortDuration(alerting.duration * 1_000)}</Fact>}
          {alerting !== null && alerting.keepFiringFor > 0 && (
            <Fact name="Keeps firing for">{formatShortDuration(alerting.keepFiringFor * 1_000)}</Fact>
          )}
          <Fact name="Evaluated">
            Every {formatShortDuration(group.interval * 1_000)}
            {status !== 'unknown' && (
              <>
                , last <TimeFromNow at={rule.lastEvaluation} /> ago in {formatSeconds(rule.evaluationTime)}
              </>
            )}
          </Fact>
          {receivers.size > 0 && (
            <Fact name="Goes to">
              {[...receivers].map((name, index) => (
                <Fragment key={name}>
                  {index > 0 && ', '}
                  <a href={formatReceiverAddress(name)}>{name}</a>
                </Fragment>
              ))}
            </Fact>
          )}
        </Facts>
      </PanelSection>
      <Evaluations groupId={group.id} ruleId={rule.id} />
      <FoldedLabels title="Labels" labels={rule.labels} />
      <FoldedLabels title="Annotations" labels={alerting?.annotations ?? {}} />
    </Panel>
  );
}

function isAlertOfRule({ labels, generatorURL = '' }: Alert, rule: AlertingRule): boolean {
  if (readAlertName(labels) !== rule.name) return false;
  return extractExpression(generatorURL) === rule.query && canProduce(rule, labels);
}

function AlertLinks({ rule }: { rule: AlertingRule }) {
  const { name, state, annotations, labels, sentLabels = labels } = rule;
  // These labels tell the rule from others with its name.
  const fixed = filterEntries(labels, (label, value) => !value.includes('{{') && sentLabels[label] === value);
  const isFiring = state === 'firing';
  const runbook = getLabel(annotations, 'runbook_url');
  const runbookUrl = runbook.includes('{{') ? null : toSafeUrl(runbook);
  return (
    <>
      <LinkButton
        leftSection={<BellIcon />}
        href={formatFilterAddress(isFiring ? 'alerts' : 'explain', { alertname: name, ...fixed })}
      >
        {isFiring ? 'Show alerts' : 'Why is it not firing?'}
      </LinkButton>
      {runbookUrl !== null && (
        <LinkButton leftSection={<BookIcon />} href={runbookUrl} target="_blank" rel="noreferrer">
          Runbook
        </LinkButton>
      )}
    </>
  );
}

function FoldedLabels({ title, labels }: { title: string; labels: Labels }) {
  const names = Object.keys(labels);
  if (names.length === 0) return null;
  return (
    <Folded title={title} summary={names.join(', ')}>
      <Facts>
        {names.map((name) => (
          <Fact key={name} name={name}>
            {labels[name]}
          </Fact>
        ))}
      </Facts>
    </Folded>
  );
}
