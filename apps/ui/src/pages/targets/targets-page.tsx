import { SegmentedControl } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import { isLate, lastPushedText, type LatePush } from '@tocsin/api/pushes';
import type { PrometheusResponse } from '@tocsin/api/rules';
import type { ActiveTarget, Targets } from '@tocsin/api/targets';
import { labelSetText } from '@tocsin/labels/label-set';
import { request } from '../../api/request.client';
import { formatAddress, param, withParams } from '../../browser/address';
import { navigate, useAddress } from '../../browser/use-address';
import { ExpandableRow } from '../../components/expandable-row';
import { LabelList } from '../../components/label-list';
import { LongList } from '../../components/long-list';
import { ListPage, PageTitle, SearchInput } from '../../components/page-layout';
import { EmptyState, NotLoaded, StaleNote } from '../../components/states';
import { useLastPushes } from '../../graph/last-pushes';
import { ClockTime, TimeFromNow, useNow } from '../../time/times';
import { secondsText } from '../rules/rules';
import { filterTargets, type HealthFilter, healthFilters } from './targets';
import classes from './targets.module.css';

const REFRESH_MS = 5_000;
const ROW_PX = 56;

/** `#/targets`: what the evaluator scrapes, with the result of the last scrape, and pushed groups that are late. */
export default function TargetsPage() {
  const { params } = useAddress();
  const query = useQuery({
    queryKey: ['targets'],
    queryFn: async ({ signal }) => {
      const answer = await request<Extract<PrometheusResponse<Targets>, { status: 'success' }> | null>(
        'tocsin/v1/metrics/targets?state=active',
        { signal },
      );
      return answer && answer.data.activeTargets;
    },
    refetchInterval: REFRESH_MS,
  });
  const pushes = useLastPushes();
  const { data } = query;
  if (data === undefined) return <NotLoaded query={query} />;
  if (data === null) {
    return (
      <>
        <PageTitle>Targets</PageTitle>
        <EmptyState title="No evaluator configured">
          Set <code>--evaluator.url</code> on the notifier to show targets.
        </EmptyState>
      </>
    );
  }
  const text = param(params, 'text');
  const health = param(params, 'health');
  const filter = Object.hasOwn(healthFilters, health) ? (health as HealthFilter) : 'all';
  const targets = filterTargets(data, filter, text);
  const isListed = ({ labels }: LatePush): boolean =>
    filter === 'all' && labelSetText(labels).toLowerCase().includes(text.trim().toLowerCase());
  const down = targets.filter((target) => target.health === 'down');
  const rows = [...down, ...pushes.filter(isLate).filter(isListed), ...targets.slice(down.length)];
  const openKey = param(params, 'target');
  const change = (changes: Record<string, string>): void =>
    navigate(['targets'], withParams(params, changes), { replace: true });
  const toolbar = (
    <>
      <SegmentedControl
        size="xs"
        aria-label="State"
        value={filter}
        onChange={(value) => change({ health: value === 'all' ? '' : value })}
        data={(Object.keys(healthFilters) as HealthFilter[]).map((value) => ({
          value,
          label: `${healthFilters[value]} ${filterTargets(data, value, text).length}`,
        }))}
      />
      <SearchInput
        label="Search targets"
        placeholder="Search job, address, labels, error"
        value={text}
        onChange={(value) => change({ text: value })}
      />
      <StaleNote query={query} />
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
        <LongList items={rows} keyOf={keyOf} rowPx={ROW_PX}>
          {(row) => {
            const isOpen = keyOf(row) === openKey;
            const props = { isOpen, onToggle: () => change({ target: isOpen ? '' : keyOf(row) }) };
            return 'lateAtMs' in row ? <LatePushRow push={row} {...props} /> : <TargetRow target={row} {...props} />;
          }}
        </LongList>
      )}
    </ListPage>
  );
}

function keyOf(row: ActiveTarget | LatePush): string {
  return `${'lateAtMs' in row ? 'pushed' : `${row.scrapePool} ${row.scrapeUrl}`} ${JSON.stringify(row.labels)}`;
}

interface RowProps {
  readonly isOpen: boolean;
  readonly onToggle: () => void;
}

function LatePushRow({ push, ...props }: RowProps & { push: LatePush }) {
  const { labels, lateAtMs } = push;
  const status = lastPushedText(push, useNow(60_000));
  return (
    <ExpandableRow
      title={labels['job'] ?? ''}
      status={status}
      level="warning"
      note=""
      summary={labelSetText(labels)}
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

const STATUS = { up: '', down: 'down', unknown: 'not scraped yet' } as const;

function TargetRow({ target, isOpen, onToggle }: RowProps & { target: ActiveTarget }) {
  const { scrapePool, scrapeUrl, health, labels, lastError, lastScrapeDuration } = target;
  return (
    <ExpandableRow
      title={labels['instance'] ?? scrapeUrl}
      status={STATUS[health]}
      level={health === 'down' ? 'critical' : 'normal'}
      note={scrapePool}
      summary={lastError || scrapeUrl}
      aside={health === 'unknown' ? '' : secondsText(lastScrapeDuration)}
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
  const instance = Object.entries(labels).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return (
    <div className={classes.details}>
      {lastError !== '' && <p className={classes.error}>{lastError}</p>}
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
      <h3>Before relabelling</h3>
      <LabelList labels={discoveredLabels} />
      <p>
        <a href={formatAddress(['query'], [['expr', `up{${instance.join(', ')}}`]])}>Show when it was up</a>
      </p>
    </div>
  );
}
