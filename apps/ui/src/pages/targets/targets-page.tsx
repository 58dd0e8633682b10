import { useQuery } from '@tanstack/react-query';
import { isLate, describeLastPush, type LatePush } from '@tocsin/api/pushes';
import type { ActiveTarget, Targets } from '@tocsin/api/targets';
import { formatLabelSet } from '@tocsin/labels/label-set';
import { useApi } from '../../api/request.client';
import { choiceParam, formatAddress, param } from '../../browser/address';
import { useSettings } from '../../browser/local-storage.client';
import { changeParams, useAddress } from '../../browser/use-address';
import { LabelList } from '../../components/label-list';
import { ExpandableRow, ListPage, LongList, SearchInput, StateTabs } from '../../components/list-page';
import { EmptyState, NoEvaluator, NotLoaded, StaleDataWarning } from '../../components/states';
import { findLastSeenMs, useLastPushes } from '../../graph/metrics.client';
import { formatClockTime } from '../../time/format-time';
import { ClockTime, currentMs, TimeFromNow, useNow } from '../../time/times';
import { formatSeconds } from '../rules/rules';
import { filterTargets, healthFilters } from './targets';
import classes from './targets.module.css';

const REFRESH_MS = 5_000;
const ROW_PX = 56;

/** Renders `#/targets`: the scrape targets with their last result, and Pushgateway-style groups with overdue pushes. */
export default function TargetsPage() {
  const { params } = useAddress();
  const query = useApi<{ data: Targets } | null>('tocsin/v1/metrics/targets?state=active', {
    refetchInterval: REFRESH_MS,
  });
  const pushes = useLastPushes();
  const data = query.data && query.data.data.activeTargets;
  if (data === undefined) return <NotLoaded query={query} />;
  if (data === null) return <NoEvaluator title="Targets" purpose="show targets" />;
  const text = param(params, 'text');
  const filter = choiceParam(params, 'health', healthFilters) ?? 'all';
  const targets = filterTargets(data, filter, text);
  const isListed = ({ labels }: LatePush): boolean =>
    filter === 'all' && formatLabelSet(labels).toLowerCase().includes(text.trim().toLowerCase());
  const down = targets.filter((target) => target.health === 'down');
  const rows = [...down, ...pushes.filter(isLate).filter(isListed), ...targets.slice(down.length)];
  const openKey = param(params, 'target');
  const toolbar = (
    <>
      <StateTabs
        states={healthFilters}
        value={filter}
        getCount={(health) => filterTargets(data, health, text).length}
        onChange={(health) => changeParams({ health: health === 'all' ? '' : health })}
      />
      <SearchInput
        label="Search targets"
        placeholder="Search job, address, labels, error"
        value={text}
        onChange={(value) => changeParams({ text: value })}
      />
      <StaleDataWarning query={query} />
    </>
  );
  return (
    <ListPage title="Targets" toolbar={toolbar}>
      {rows.length === 0 ? (
        <EmptyState title={data.length === 0 ? 'Nothing is scraped' : 'No targets match'}>
          {data.length === 0 && (
            <>
              Add <code>scrape_configs</code> to the evaluator’s configuration file.
            </>
          )}
        </EmptyState>
      ) : (
        <LongList items={rows} getKey={getKey} rowPx={ROW_PX}>
          {(row) => {
            const isOpen = getKey(row) === openKey;
            const props = { isOpen, onToggle: () => changeParams({ target: isOpen ? '' : getKey(row) }) };
            return 'lateAtMs' in row ? <LatePushRow push={row} {...props} /> : <TargetRow target={row} {...props} />;
          }}
        </LongList>
      )}
    </ListPage>
  );
}

function getKey(row: ActiveTarget | LatePush): string {
  return `${'lateAtMs' in row ? 'pushed' : `${row.scrapePool} ${row.scrapeUrl}`} ${JSON.stringify(row.labels)}`;
}

interface RowProps {
  readonly isOpen: boolean;
  readonly onToggle: () => void;
}

function LatePushRow({ push, ...props }: RowProps & { push: LatePush }) {
  const { labels, lateAtMs } = push;
  const status = describeLastPush(push, useNow(60_000));
  return (
    <ExpandableRow
      title={labels['job'] ?? ''}
      status={status}
      level="warning"
      note=""
      summary={formatLabelSet(labels)}
      aside=""
      asideTitle=""
      {...props}
    >
      <div className={classes.details}>
        <p>
          Last push: <ClockTime ms={lateAtMs} />. Rules and queries see its values until the group is deleted.
        </p>
        <LabelList labels={labels} />
      </div>
    </ExpandableRow>
  );
}

/** Returns a status such as `down since 03:12`. The time comes from the `up` series, so it survives a restart. */
function useStatus(target: ActiveTarget): string {
  const nowMs = useNow(60_000);
  const { zone } = useSettings();
  const { data: upMs } = useQuery({
    queryKey: ['last up', target.labels, target.health],
    queryFn: ({ signal }) => findLastSeenMs(`${upSeries(target)} == 1`, currentMs(), signal),
    enabled: target.health === 'down',
    gcTime: 0,
  });
  if (target.health !== 'down') return target.health === 'up' ? '' : 'not scraped yet';
  if (upMs === undefined) return 'down';
  return upMs === null ? 'down, never seen up' : `down since ${formatClockTime(upMs, nowMs, zone)}`;
}

function upSeries({ labels }: ActiveTarget): string {
  return `up${formatLabelSet(labels)}`;
}

function TargetRow({ target, isOpen, onToggle }: RowProps & { target: ActiveTarget }) {
  const { scrapePool, scrapeUrl, health, labels, lastError, lastScrapeDuration } = target;
  return (
    <ExpandableRow
      title={labels['instance'] ?? scrapeUrl}
      status={useStatus(target)}
      level={health === 'down' ? 'critical' : 'normal'}
      note={scrapePool}
      summary={lastError || scrapeUrl}
      aside={health === 'unknown' ? '' : formatSeconds(lastScrapeDuration)}
      asideTitle="Duration of the last scrape"
      isOpen={isOpen}
      onToggle={onToggle}
    >
      <TargetDetails target={target} />
    </ExpandableRow>
  );
}

function TargetDetails({ target }: { target: ActiveTarget }) {
  const { scrapeUrl, health, labels, discoveredLabels, lastError, lastScrape, scrapeInterval, scrapeTimeout } = target;
  return (
    <div className={classes.details}>
      {lastError !== '' && <p className="error">{lastError}</p>}
      <p>{scrapeUrl}</p>
      <p>
        every {scrapeInterval}, timeout {scrapeTimeout}
        {health !== 'unknown' && (
          <>
            {' '}
            · last scrape <TimeFromNow ms={Date.parse(lastScrape)} /> ago
          </>
        )}
      </p>
      <h3>Labels</h3>
      <LabelList labels={labels} />
      <h3>Before relabeling</h3>
      <LabelList labels={discoveredLabels} />
      <p>
        <a href={formatAddress(['query'], [['expr', upSeries(target)]])}>Show when it was up</a>
      </p>
    </div>
  );
}
