import { SegmentedControl } from '@mantine/core';
import { describeLastPush, isLate, type LatePush } from '@tocsin/api/pushes';
import type { ActiveTarget, Targets } from '@tocsin/api/targets';
import { countIf } from '@tocsin/common/collections';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { Fragment, useDeferredValue, useMemo } from 'react';
import { useApi } from '../../api/request';
import { choiceParam, param } from '../../browser/address';
import { changeParams, useAddress } from '../../browser/use-address';
import { Card, Cell, HeadingRow, Item, LimitedList, LimitedRows, ProblemRow, Row, Rows } from '../../components/card';
import { SearchField, type Selection, useSelection } from '../../components/list-controls';
import { NoEvaluator } from '../../components/no-evaluator';
import { Screen } from '../../components/screen';
import { EmptyState, MissingRowWarning, NotLoaded, StaleDataWarning } from '../../components/states';
import { toOptions } from '../../components/texts';
import { StatusText } from '../../components/tones';
import { useLastPushes } from '../../features/graph/metrics';
import { TimeFromNow, useNow } from '../../time/times';
import { formatSeconds } from '../rules/rules';
import { TargetPanel, useDownText } from './target-panel';
import { filterTargets, getTargetKey, getTargetName, groupByJob, healthFilters } from './targets';
import classes from './targets.module.css';

const REFRESH_MS = 5_000;

/** Renders `#/targets`: the targets that are down and the pushes that are overdue, followed by the other targets. */
export default function TargetsPage() {
  const { params } = useAddress();
  const query = useApi<{ data: Targets } | null>('tocsin/v1/metrics/targets?state=active', {
    refetchInterval: REFRESH_MS,
  });
  const pushes = useLastPushes();
  const data = query.data && query.data.data.activeTargets;
  const text = useDeferredValue(param(params, 'text'));
  const filter = choiceParam(params, 'health', healthFilters) ?? 'all';
  const targets = useMemo(() => filterTargets(data ?? [], filter, text), [data, filter, text]);
  const selection = useSelection('target', data ?? [], getTargetKey, targets[0]);
  if (data === undefined) return <NotLoaded query={query} />;
  if (data === null) return <NoEvaluator title="Targets" purpose="show targets" />;

  const isListed = ({ labels }: LatePush): boolean =>
    filter === 'all' && formatLabelSet(labels).toLowerCase().includes(text.trim().toLowerCase());
  const down = targets.filter(({ health }) => health === 'down');
  const problems = [...down, ...pushes.filter(isLate).filter(isListed)];
  const others = targets.slice(down.length);
  const up = countIf(data, ({ health }) => health === 'up');
  const { selected, select, onBack } = selection;
  const controls = (
    <>
      <SearchField label="Search targets" placeholder="Job, URL, or label" />
      <SegmentedControl
        aria-label="State"
        data={toOptions(healthFilters)}
        value={filter}
        onChange={(health) => changeParams({ health: health === 'all' ? '' : health })}
      />
    </>
  );
  return (
    <Screen
      title="Targets"
      state={data.length > 0 && `${up.toLocaleString('en')} of ${data.length.toLocaleString('en')} up`}
      actions={data.length > 0 && controls}
      panel={selected && <TargetPanel key={getTargetKey(selected)} target={selected} onBack={onBack} />}
    >
      <StaleDataWarning query={query} />
      {selection.isMissing && <MissingRowWarning noun="target" />}
      {problems.length > 0 && (
        <Card>
          <LimitedList label="Problems" entries={problems} limit={5}>
            {(problem) =>
              'lateAtMs' in problem ? (
                <LatePushRow key={formatLabelSet(problem.labels)} push={problem} />
              ) : (
                <DownRow key={getTargetKey(problem)} target={problem} onSelect={() => select(problem)} />
              )
            }
          </LimitedList>
        </Card>
      )}
      {others.length > 0 && <Jobs targets={others} selection={selection} />}
      {problems.length + others.length === 0 && (
        <Card>
          <EmptyState title={data.length === 0 ? 'Nothing is scraped' : 'No targets match'}>
            {data.length === 0 && (
              <>
                Add <code>scrape_configs</code> to <code>prometheus.yml</code>.
              </>
            )}
          </EmptyState>
        </Card>
      )}
    </Screen>
  );
}

function DownRow({ target, onSelect }: { target: ActiveTarget; onSelect: () => void }) {
  return (
    <ProblemRow
      tone="critical"
      title={`${getTargetName(target)} is not monitored`}
      note={target.scrapePool}
      detail={`${useDownText(target)}: ${target.lastError}`}
      onSelect={onSelect}
    />
  );
}

function LatePushRow({ push }: { push: LatePush }) {
  const nowMs = useNow(60_000);
  return (
    <ProblemRow
      tone="warning"
      title={`${push.labels['job']} was ${describeLastPush(push, nowMs)}`}
      detail={`Rules and queries see the old values of ${formatLabelSet(push.labels)} until the group is deleted.`}
    />
  );
}

function Jobs({ targets, selection }: { targets: readonly ActiveTarget[]; selection: Selection<ActiveTarget> }) {
  const jobs = groupByJob(targets);
  return (
    <Card>
      <Rows columns="minmax(0, 1fr) minmax(0, 1.3fr) 4.5rem 7.5rem" label="Targets" isTight>
        <LimitedRows entries={jobs} limit={30}>
          {([job, own]) => (
            <Fragment key={job}>
              <HeadingRow title={job} count={own.length}>
                {job === jobs[0]?.[0] && (
                  <>
                    <span>URL</span>
                    <span className={classes.number}>Duration</span>
                    <span>Last scrape</span>
                  </>
                )}
              </HeadingRow>
              <LimitedRows entries={own} limit={jobs.length === 1 ? 50 : 8}>
                {(target) => <TargetRow key={getTargetKey(target)} target={target} selection={selection} />}
              </LimitedRows>
            </Fragment>
          )}
        </LimitedRows>
      </Rows>
    </Card>
  );
}

function TargetRow({ target, selection }: { target: ActiveTarget; selection: Selection<ActiveTarget> }) {
  const { scrapeUrl, health, lastScrape, lastScrapeDuration } = target;
  return (
    <Row isSelected={target === selection.selected}>
      <Item title={getTargetName(target)} onSelect={() => selection.select(target)} />
      <small className="ellipsis">{scrapeUrl}</small>
      <small className={classes.number}>{health === 'up' && formatSeconds(lastScrapeDuration)}</small>
      <Cell>
        {health === 'up' ? (
          <StatusText tone="good">
            <TimeFromNow at={lastScrape} /> ago
          </StatusText>
        ) : (
          <span className="dimmed">Not scraped yet</span>
        )}
      </Cell>
    </Row>
  );
}
