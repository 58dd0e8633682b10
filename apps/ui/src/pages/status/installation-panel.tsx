import type { ConfigFile, Health } from '@tocsin/api/health';
import type { Cluster } from '@tocsin/api/status';
import type { TimelineStorage } from '@tocsin/api/timeline';
import { formatCount } from '@tocsin/common/format-count';
import { descending } from '@tocsin/common/order';
import { DAY_MS, HOUR_MS } from '@tocsin/common/time/units';
import { useApi } from '../../api/request';
import { Cell, Item, LimitedList, Row, Rows } from '../../components/card';
import { CopyTextButton } from '../../components/copy-text-button';
import { FileIcon } from '../../components/icons';
import { Fact } from '../../components/page-layout';
import { ButtonRow, Facts, Folded, Panel, PanelSection } from '../../components/screen';
import { StatusText } from '../../components/tones';
import { getFileName } from '../../features/health/health-view';
import { ClockTime, TimeFromNow } from '../../time/times';
import type { RunningNotifier } from './running-config';

interface Props {
  readonly health: Health;
  readonly cluster: Cluster;
  readonly running: RunningNotifier;
}

/** Renders the version, the storage, the configuration files, and the running configuration. */
export function InstallationPanel({ health, cluster, running: { status, config } }: Props) {
  const { version, revision, goVersion: runtime } = status.versionInfo;
  const [apiVersion, ownVersion] = version.split('+tocsin.');
  const startMs = Date.parse(status.uptime);
  const isSaving = health.checks.every(({ name }) => name !== 'storage');
  return (
    <Panel title="This installation">
      <Facts>
        <Fact name="Version">
          Tocsin {ownVersion} <span className="dimmed">{revision.slice(0, 12)}</span>
        </Fact>
        <Fact name="API">Alertmanager {apiVersion}</Fact>
        <Fact name="Runtime">{runtime.replace(/^node/, 'Node.js ')}</Fact>
        <Fact name="Uptime">
          <TimeFromNow at={startMs} />, since <ClockTime at={startMs} />
        </Fact>
      </Facts>
      <PanelSection title="Storage">
        <Rows>
          <Row>
            <Item
              title={cluster.mode === 'standalone' ? 'Local disk' : 'Redis'}
              detail="Alerts, silences, and history"
            />
            <Cell>
              <StorageState cluster={cluster} isSaving={isSaving} />
            </Cell>
          </Row>
          <HistoryRow />
        </Rows>
      </PanelSection>
      <PanelSection title="Configuration files">
        <LimitedList entries={health.files.toSorted(descending(({ hasError }) => hasError))} limit={8}>
          {(file) => <FileRow key={file.path} file={file} />}
        </LimitedList>
      </PanelSection>
      <Folded title="Running configuration" summary="without secrets">
        <p className="small-print">Defaults are filled in, so line numbers differ from your file.</p>
        <pre className="code-block">{config}</pre>
        <ButtonRow>
          <CopyTextButton text={config}>Copy</CopyTextButton>
        </ButtonRow>
      </Folded>
    </Panel>
  );
}

/** Renders how much history fits. Renders nothing while the storage is unavailable. */
function HistoryRow() {
  const { data } = useApi<TimelineStorage>('tocsin/v1/timeline/storage');
  if (data === undefined) return null;
  const { bytes, maxBytes, capacityMs, historyBeginsAt } = data;
  const toMib = (size: number): number => Math.ceil(size / 2 ** 20);
  const capacity =
    capacityMs < 2 * DAY_MS
      ? formatCount(Math.round(capacityMs / HOUR_MS), 'hour')
      : formatCount(Math.round(capacityMs / DAY_MS), 'day');
  return (
    <Row>
      <Item
        title="History"
        detail={
          historyBeginsAt && (
            <>
              Since <ClockTime at={historyBeginsAt} />
            </>
          )
        }
      />
      <Cell detail={`${toMib(bytes)} of ${toMib(maxBytes)} MiB used`}>Room for {capacity}</Cell>
    </Row>
  );
}

function StorageState({ cluster, isSaving }: { cluster: Cluster; isSaving: boolean }) {
  if (cluster.mode === 'standalone') {
    return <StatusText tone={isSaving ? 'good' : 'warning'}>{isSaving ? 'Working' : 'Not saved'}</StatusText>;
  }
  const { mode, stateAvailable, replicaLag } = cluster;
  if (!stateAvailable) return <StatusText tone="warning">Unavailable</StatusText>;
  if (mode !== 'shared') return <StatusText tone="warning">{mode === 'outage' ? 'Outage mode' : 'Loading'}</StatusText>;
  return <StatusText tone="good">{replicaLag > 0 ? `${replicaLag} changes behind` : 'Connected'}</StatusText>;
}

function FileRow({ file: { path, summary, loadedAt, hasError } }: { file: ConfigFile }) {
  const loaded = <ClockTime at={loadedAt} />;
  return (
    <Row>
      <Item lead={<FileIcon />} title={<span title={path}>{getFileName(path)}</span>} detail={summary} />
      <Cell detail={hasError && <>Using {loaded}</>}>
        <StatusText tone={hasError ? 'warning' : 'good'}>{hasError ? 'Not loaded' : loaded}</StatusText>
      </Cell>
    </Row>
  );
}
