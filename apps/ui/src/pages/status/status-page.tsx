import { Code } from '@mantine/core';
import { useQuery } from '@tanstack/react-query';
import type { AlertsQueue, Cluster, ConfigLint, LintFinding, RunningConfig, Status } from '@tocsin/api/status';
import { request, useApi } from '../../api/request.client';
import { CopyTextButton } from '../../components/copy-text-button';
import { DocumentPage, Fact, PageSection } from '../../components/page-layout';
import { Loading, NotLoaded, StaleDataWarning } from '../../components/states';
import { formatShortDuration } from '../../time/format-time';
import { ClockTime, TimeFromNow } from '../../time/times';
import classes from './status.module.css';

const REFRESH_MS = 5_000;
/** The alerts queue is shown as stuck if its oldest job is older than this. Jobs normally wait only milliseconds. */
const STUCK_AFTER_SECONDS = 60;

/** Renders `#/status`: the version, storage, alerts queue, cluster members, and configuration. */
export default function StatusPage() {
  const clusterQuery = useApi<Cluster>('tocsin/v1/cluster', { refetchInterval: REFRESH_MS });
  const cluster = clusterQuery.data;
  const self = cluster?.instances.find(({ name }) => name === cluster.self);
  // The configuration can be long, so it is only loaded again when its hash changes.
  const statusQuery = useQuery({
    queryKey: ['status', self?.name, self?.config],
    queryFn: async ({ signal }) => {
      const [status, { config }, lint] = await Promise.all([
        request<Status>('v2/status', { signal }),
        request<RunningConfig>('tocsin/v1/config', { signal }),
        request<ConfigLint>('tocsin/v1/config/lint', { signal }),
      ]);
      return { status, config, warnings: lint.findings };
    },
    enabled: cluster !== undefined,
    staleTime: Infinity,
    placeholderData: (previous) => previous,
  });
  const failed = [clusterQuery, statusQuery].find(({ data, error }) => data === undefined && error !== null);
  if (failed !== undefined) return <NotLoaded query={failed} />;
  if (cluster === undefined || statusQuery.data === undefined) return <Loading />;
  const { status, config, warnings } = statusQuery.data;
  const { version, revision, goVersion: runtime } = status.versionInfo;
  const [api, own] = version.split('+tocsin.');
  const startMs = Date.parse(status.uptime);
  return (
    <DocumentPage title="Status">
      <StaleDataWarning query={clusterQuery} />
      <dl className={classes.facts}>
        <Fact name="Version">
          {own}{' '}
          <span className="small-print">
            {revision.slice(0, 12)}, API of Alertmanager {api}
          </span>
        </Fact>
        <Fact name="Runtime">{runtime.replace(/^node/, 'Node.js ')}</Fact>
        <Fact name="Uptime">
          <TimeFromNow ms={startMs} /> (since <ClockTime ms={startMs} />)
        </Fact>
        <Fact name="Storage">
          <StorageState cluster={cluster} />
        </Fact>
      </dl>
      {cluster.mode !== 'standalone' && (
        <PageSection
          title="Alerts queue"
          note={cluster.queue ? 'From the evaluators to the notifiers' : "Can't be read while Redis is unavailable"}
        >
          {cluster.queue && <QueueFacts queue={cluster.queue} />}
        </PageSection>
      )}
      {cluster.mode !== 'standalone' && (
        <PageSection title="Cluster members">
          <ClusterMembers cluster={cluster} />
        </PageSection>
      )}
      <PageSection title="Warnings" note={warnings.length === 0 && 'None'}>
        {warnings.length > 0 && <Warnings warnings={warnings} />}
      </PageSection>
      <PageSection
        title="Running configuration"
        note="Defaults are filled in and secrets are hidden, so line numbers differ from your file"
      >
        <div className={classes.config}>
          <CopyTextButton text={config}>Copy</CopyTextButton>
          <Code block tabIndex={0}>
            {config}
          </Code>
        </div>
      </PageSection>
    </DocumentPage>
  );
}

function StorageState({ cluster }: { cluster: Cluster }) {
  if (cluster.mode === 'standalone') return 'local';
  const { mode, stateAvailable, stateReachedAt, replicaLag } = cluster;
  if (!stateAvailable) {
    return (
      <strong className="error">
        Redis unavailable
        {stateReachedAt && (
          <>
            {' '}
            since <ClockTime ms={Date.parse(stateReachedAt)} seconds />
          </>
        )}
      </strong>
    );
  }
  return `Redis${replicaLag > 0 ? `, ${replicaLag} changes behind` : ''}${mode === 'shared' ? '' : ` (${mode === 'alone' ? 'outage mode' : mode})`}`;
}

function QueueFacts({ queue: { depth, oldestJobAgeSeconds, failedJobs } }: { queue: AlertsQueue }) {
  const age = depth === 0 ? 'None' : formatShortDuration(oldestJobAgeSeconds * 1_000);
  const isStuck = oldestJobAgeSeconds > STUCK_AFTER_SECONDS;
  return (
    <dl className={classes.facts}>
      <Fact name="Waiting jobs">{depth}</Fact>
      <Fact name="Oldest job">
        {isStuck ? <strong className="error">{age}. Alerts are delayed; check the notifiers' logs.</strong> : age}
      </Fact>
      <Fact name="Failed jobs in the past hour">
        {failedJobs > 0 ? <strong className="error">{failedJobs}. The notifiers' logs say why.</strong> : 0}
      </Fact>
    </dl>
  );
}

function ClusterMembers({ cluster: { self, instances } }: { cluster: Cluster }) {
  const ownConfig = instances.find(({ name }) => name === self)?.config;
  return (
    <ul className="card entries">
      {instances.map(({ name, address, config }) => (
        <li key={name}>
          <strong>{address}</strong> <span className="small-print">{name}</span>
          {name === self && ' this instance'}
          {config !== ownConfig && <span className="error"> different configuration</span>}
        </li>
      ))}
    </ul>
  );
}

function Warnings({ warnings }: { warnings: readonly LintFinding[] }) {
  return (
    <ul className="card entries warning">
      {warnings.map(({ file = 'your own file', line, path, message }, at) => (
        <li key={at}>
          {message}
          <div className="small-print">
            <code>{path}</code> (in {file}: line {line})
          </div>
        </li>
      ))}
    </ul>
  );
}
