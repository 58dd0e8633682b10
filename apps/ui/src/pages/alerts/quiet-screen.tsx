import { type CheckStatus, isFailing } from '@tocsin/api/health';
import type { Alert } from '@tocsin/api/live-events';
import { isWaitingForSender } from '@tocsin/api/prometheus-setup';
import type { HistoryRow } from '@tocsin/api/timeline';
import { unique } from '@tocsin/common/collections';
import { descending } from '@tocsin/common/order';
import { readAlertName } from '@tocsin/labels/label-set';
import type { ReactNode } from 'react';
import { formatAddress, formatAlertAddress } from '../../browser/address';
import { MODE } from '../../browser/mode';
import { Card, Cell, Item, Row, Rows } from '../../components/card';
import { BlindIcon, CheckIcon, ClockIcon, WarningIcon } from '../../components/icons';
import { RowTexts, toLatestAlert, withName } from '../../components/row-text';
import { Screen } from '../../components/screen';
import { Loading } from '../../components/states';
import { CheckChain } from '../../features/health/check-chain';
import { TONES } from '../../features/health/health-view';
import { ProblemRows } from '../../features/health/problem-rows';
import { SendersCard } from '../../features/health/senders-card';
import { useHealth } from '../../features/health/use-health';
import { useRecentHistory } from '../../features/history/use-history';
import { useLive } from '../../live/use-live';
import { IS_SHADOW, useShadowReport } from '../../features/shadow/shadow';
import { Age, TimeFromNow } from '../../time/times';
import { ConnectPrometheus } from './connect-prometheus';
import { FirstSteps } from './first-steps';
import { QuietPanel } from './quiet-panel';
import classes from './quiet-screen.module.css';

const MAX_RECENT = 3;

const VERDICTS: Readonly<Record<CheckStatus, { icon: ReactNode; title: string; text: string }>> = {
  ok: { icon: <CheckIcon />, title: 'No alerts are firing', text: 'Monitoring is working.' },
  pending: { icon: <ClockIcon />, title: 'No alerts are firing', text: 'Some checks have no result yet.' },
  warning: {
    icon: <WarningIcon />,
    title: 'No alerts are firing',
    text: 'But part of your monitoring needs attention.',
  },
  critical: {
    icon: <BlindIcon />,
    title: 'Alerts may be missing',
    text: 'Nothing is firing, but part of your monitoring is not working.',
  },
};

const WITHOUT_REDIS = {
  icon: <BlindIcon />,
  title: 'Alert status unknown',
  text: 'Without Redis, this notifier has no data from the others. A problem that you were paged for may go on.',
};

/**
 * Renders the Alerts screen while nothing is firing: the proof that monitoring works, or the reasons why it doesn't.
 * `heartbeats` are the alerts that always fire, such as Watchdog.
 */
export default function QuietScreen({ heartbeats }: { heartbeats: readonly Alert[] }) {
  const { data: health, error } = useHealth();
  const { connection, redisUnavailableSince } = useLive();
  const isConnected = connection.phase !== 'disconnected';
  const history = useRecentHistory(MAX_RECENT);
  const ended = listEnded(history.data?.rows ?? []);
  const [last] = ended;
  const state = heartbeats.length > 0 && <HeartbeatLink heartbeats={heartbeats} />;
  if (error !== null || !isConnected) {
    return (
      <Screen title="Alerts">
        <Card>
          <Verdict status="warning" icon={<WarningIcon />} title="Alert status unknown">
            Tocsin can't check whether monitoring works. {error?.message ?? 'The notifier is unreachable.'}
          </Verdict>
        </Card>
      </Screen>
    );
  }
  if (IS_SHADOW) return <QuietShadow state={state} />;
  if (health === undefined) return <Loading />;
  const { status, checks, problems, senders } = health;
  const { icon, title, text } = redisUnavailableSince === null ? VERDICTS[status] : WITHOUT_REDIS;
  return (
    <Screen title="Alerts" state={state} panel={<QuietPanel />}>
      <Card>
        <div role={isFailing(status) ? 'alert' : undefined}>
          <Verdict status={status} icon={icon} title={title}>
            {text}
            {last !== undefined && (status === 'ok' || last.state === 'no data') && (
              <>
                {' '}
                The last alert ended <Age at={last.endsAtMs} />
                {last.state === 'no data' && ' with no data, so its problem may go on'}.
              </>
            )}
          </Verdict>
          {problems.length > 0 && <ProblemRows problems={problems} />}
        </div>
        {problems.length === 0 && <CheckChain checks={checks} />}
      </Card>
      {problems.length > 0 && (
        <Card>
          <CheckChain checks={checks} />
        </Card>
      )}
      {MODE === 'quickstart' && <FirstSteps />}
      {isWaitingForSender(health) && <ConnectPrometheus />}
      <SendersCard senders={senders} />
      {ended.length > 0 && <RecentlyEnded rows={ended.slice(0, MAX_RECENT)} />}
    </Screen>
  );
}

/** A shadow can't prove that monitoring works. It only knows what Alertmanager listed last. */
function QuietShadow({ state }: { state: ReactNode }) {
  const { data: report } = useShadowReport();
  if (report === undefined) return <Loading />;
  const { isReachable, checkedAt } = report;
  const status = isReachable ? 'ok' : 'warning';
  const title = isReachable ? 'No alerts are firing' : 'Alert status unknown';
  return (
    <Screen title="Alerts" state={state}>
      <Card>
        <Verdict status={status} icon={VERDICTS[status].icon} title={title}>
          Alertmanager last responded <TimeFromNow at={checkedAt} /> ago.
        </Verdict>
      </Card>
    </Screen>
  );
}

interface VerdictProps {
  readonly status: CheckStatus;
  readonly icon: ReactNode;
  readonly title: string;
  readonly children: ReactNode;
}

function Verdict({ status, icon, title, children }: VerdictProps) {
  return (
    <div className={classes.verdict} data-tone={TONES[status]}>
      <span>{icon}</span>
      <div>
        <h2>{title}</h2>
        <p>{children}</p>
      </div>
    </div>
  );
}

/** Links to the list of the alerts that always fire, which this screen takes the place of. */
function HeartbeatLink({ heartbeats }: { heartbeats: readonly Alert[] }) {
  const names = unique(heartbeats.map(({ labels }) => readAlertName(labels)));
  const href = formatAddress(['alerts'], [['filter', `alertname=~"${names.join('|')}"`]]);
  return (
    <>
      <a href={href}>{names.join(', ')}</a> always {names.length === 1 ? 'fires, as it' : 'fire, as they'} should.
    </>
  );
}

type EndedRow = HistoryRow & { readonly endsAtMs: number };

/** Returns the rows whose alerts have ended, the latest end first. */
function listEnded(rows: readonly HistoryRow[]): EndedRow[] {
  const ended = rows.filter((row): row is EndedRow => row.endsAtMs !== null);
  return ended.sort(descending('endsAtMs'));
}

function RecentlyEnded({ rows }: { rows: readonly EndedRow[] }) {
  const texts = new RowTexts(
    rows.flatMap(({ alerts }) => alerts),
    {},
  );
  const link = (
    <a className="link" href="#/history">
      History
    </a>
  );
  return (
    <Card title="Recently ended" action={link}>
      <Rows columns="minmax(0, 17rem) minmax(6rem, 1fr) 6.5rem">
        {rows.map((row) => {
          const { outcome, endsAtMs } = row;
          const [alert] = row.alerts;
          if (alert === undefined) return null;
          const { name, places, affected } = withName(texts.describeAlert(toLatestAlert(row)));
          const detail = [...places, ...affected].join(' · ');
          return (
            <Row key={alert.fingerprint}>
              <Item title={name} detail={detail} href={formatAlertAddress(alert.fingerprint)} />
              <Cell>
                <span className="dimmed">{outcome}</span>
              </Cell>
              <Cell>
                <span className="dimmed">
                  <Age at={endsAtMs} />
                </span>
              </Cell>
            </Row>
          );
        })}
      </Rows>
    </Card>
  );
}
