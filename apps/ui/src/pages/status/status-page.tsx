import { Button } from '@mantine/core';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import type { Health } from '@tocsin/api/health';
import type { AlertsQueue, Cluster, LintFinding } from '@tocsin/api/status';
import { useAccess } from '../../access/use-access';
import { requestChange, useApi } from '../../api/request';
import { Card, LimitedList, ProblemRow } from '../../components/card';
import { RepeatIcon } from '../../components/icons';
import { Fact } from '../../components/page-layout';
import { Facts, Screen } from '../../components/screen';
import { Loading, NotLoaded, StaleDataWarning } from '../../components/states';
import { toSentence } from '../../components/texts';
import { showFailure } from '../../components/toast';
import { CheckChain } from '../../features/health/check-chain';
import { getFileName } from '../../features/health/health-view';
import { ProblemRows } from '../../features/health/problem-rows';
import { SendersCard } from '../../features/health/senders-card';
import { HEALTH_PATH, useHealth } from '../../features/health/use-health';
import { formatShortDuration, reformatLocalTimes } from '../../time/format-time';
import { ClockTime, useNow } from '../../time/times';
import { AuditCard } from './audit-card';
import { FailedReloads } from './failed-reloads';
import { InstallationPanel } from './installation-panel';
import { MembersCard } from './members-card';
import { useRunningConfig } from './running-config';
import classes from './status.module.css';
import { UnloadedChanges } from './unloaded-changes';

const REFRESH_MS = 5_000;
/** The alerts queue is shown as stuck if its oldest job is older than this. Jobs normally wait only milliseconds. */
const STUCK_AFTER_SECONDS = 60;

/** Renders `#/status`: failed reloads, the health checks, the cluster, and the running configuration. */
export default function StatusPage() {
  const { isAdmin } = useAccess();
  const healthQuery = useHealth();
  const clusterQuery = useApi<Cluster>('tocsin/v1/cluster', { refetchInterval: REFRESH_MS });
  const configQuery = useRunningConfig(healthQuery.data);
  const queries = [healthQuery, clusterQuery, configQuery];
  const failed = queries.find(({ data, error }) => data === undefined && error !== null);
  if (failed !== undefined) return <NotLoaded query={failed} />;
  const { data: health } = healthQuery;
  const { data: cluster } = clusterQuery;
  const { data: running } = configQuery;
  if (health === undefined || cluster === undefined || running === undefined) return <Loading />;
  // A failed reload has its own card.
  const problems = health.problems.filter(({ check, setup }) => check !== 'configuration' || setup !== undefined);
  const panel = <InstallationPanel health={health} cluster={cluster} running={running} />;
  return (
    <Screen title="Status" state={<LoadedTime health={health} />} actions={<ReloadButton />} panel={panel}>
      <StaleDataWarning query={healthQuery} />
      <FailedReloads members={health.members} />
      {health.unloadedChanges && <UnloadedChanges changes={health.unloadedChanges} />}
      <Card>
        {problems.length > 0 && (
          <div role="alert">
            <ProblemRows problems={problems} />
          </div>
        )}
        <CheckChain checks={health.checks} />
      </Card>
      {running.warnings.length > 0 && <Warnings warnings={running.warnings} mainFile={health.files[0]?.path ?? ''} />}
      <MembersCard members={health.members} cluster={cluster} />
      {cluster.mode !== 'standalone' && <QueueCard queue={cluster.queue} />}
      <SendersCard senders={health.senders} />
      {isAdmin && <AuditCard />}
    </Screen>
  );
}

function LoadedTime({ health }: { health: Health }) {
  const loadedAt = health.members.find(({ isSelf }) => isSelf)?.report?.reload.loadedAt;
  if (loadedAt === undefined) return null;
  return (
    <>
      Running with the configuration from <ClockTime at={loadedAt} />.
    </>
  );
}

/** Reloads the files of the notifier that receives the request. Only admins see the button. */
function ReloadButton() {
  const { isAdmin } = useAccess();
  const queries = useQueryClient();
  const reload = useMutation({
    mutationFn: () => requestChange('../-/reload', 'POST'),
    onError: ({ message }) => {
      // The screen itself shows an error in a file, with its line.
      if (!message.startsWith('failed to reload config')) showFailure('reload', `Could not reload: ${message}`);
    },
    onSettled: () => queries.invalidateQueries({ queryKey: [HEALTH_PATH] }),
  });
  if (!isAdmin) return null;
  return (
    <Button
      title="Reload the files of this notifier. To include the evaluator, run tocsin reload."
      leftSection={<RepeatIcon />}
      loading={reload.isPending}
      onClick={() => reload.mutate()}
    >
      Reload
    </Button>
  );
}

function Warnings({ warnings, mainFile }: { warnings: readonly LintFinding[]; mainFile: string }) {
  const nowMs = useNow(60_000);
  return (
    <Card title="Warnings" note="Settings that are valid, but probably a mistake">
      <LimitedList entries={warnings} limit={5}>
        {({ file = mainFile, line, path, message }) => (
          <ProblemRow
            key={`${path} ${message}`}
            tone="warning"
            title={<span className={classes.warning}>{toSentence(reformatLocalTimes(message, nowMs))}</span>}
            detail={
              <>
                {getFileName(file)}, line {line}: <code>{path}</code>
              </>
            }
          />
        )}
      </LimitedList>
    </Card>
  );
}

/** `queue` is null while Redis is unavailable. */
function QueueCard({ queue }: { queue: AlertsQueue | null }) {
  return (
    <Card title="Alerts queue" note="From the evaluators to the notifiers" isPadded>
      {queue === null ? "The queue can't be read while Redis is unavailable." : <QueueFacts queue={queue} />}
    </Card>
  );
}

function QueueFacts({ queue: { depth, oldestJobAgeSeconds, failedJobs } }: { queue: AlertsQueue }) {
  const age = depth === 0 ? 'None' : formatShortDuration(oldestJobAgeSeconds * 1_000);
  const isStuck = oldestJobAgeSeconds > STUCK_AFTER_SECONDS;
  return (
    <Facts>
      <Fact name="Waiting jobs">{depth}</Fact>
      <Fact name="Oldest job">
        {isStuck ? <strong className="error">{age}. Alerts are delayed; check the notifiers' logs.</strong> : age}
      </Fact>
      <Fact name="Failed in the past hour">
        {failedJobs > 0 ? <strong className="error">{failedJobs}. The notifiers' logs say why.</strong> : 0}
      </Fact>
    </Facts>
  );
}
