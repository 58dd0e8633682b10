import { Button } from '@mantine/core';
import { useMutation, useQueryClient } from '@tanstack/react-query';
import {
  describeTestResponse,
  type EscalationStep,
  type IntegrationTest,
  type ReceiverTest,
} from '@tocsin/api/receivers';
import {
  getDeliveryDetail,
  getFailureReason,
  isFailedNotification,
  isTestNotification,
  type TimelineEvent,
} from '@tocsin/api/timeline';
import { useAccess } from '../../access/use-access';
import { request } from '../../api/request';
import { formatAddress } from '../../browser/address';
import { Cell, Item, Row, Rows } from '../../components/card';
import { RouteIcon, SendIcon, WarningIcon } from '../../components/icons';
import { LinkButton } from '../../components/link-button';
import { Avatar } from '../../components/person';
import { ButtonRow, Panel, PanelSection } from '../../components/screen';
import { NotLoaded } from '../../components/states';
import { Mark, Note, StatusText } from '../../components/tones';
import { formatFilterAddress } from '../../features/filter/filter-params';
import { clearExpiredPause, describeCounts } from '../../features/receivers/notification-history';
import { ContactStatuses, ReceiverIcon } from '../../features/receivers/receiver-parts';
import {
  formatIntegration,
  type IntegrationStatus,
  listStepTargets,
  type ReceiversByName,
  type ReceiverStatus,
} from '../../features/receivers/receiver-status';
import { HISTORY_PATH } from '../../features/receivers/receivers';
import { IS_SHADOW } from '../../features/shadow/shadow';
import { Age, ClockTime, useNow } from '../../time/times';
import { useTimeline } from '../../features/timeline/use-timeline';
import classes from './receivers.module.css';

interface Props {
  readonly receiver: ReceiverStatus;
  readonly receiversByName: ReceiversByName;
  readonly onBack: () => void;
}

/** Renders a receiver's escalation policy, its integrations, its recent notifications, and a test button. */
export function ReceiverPanel({ receiver, receiversByName, onBack }: Props) {
  const { name, integrations, escalation, isPerson } = receiver;
  const { isAdmin } = useAccess();
  const queryClient = useQueryClient();
  const testPath = `tocsin/v1/receivers/${encodeURIComponent(name)}/test`;
  const test = useMutation({
    mutationFn: () => request<ReceiverTest>(testPath, { method: 'POST' }),
    onSuccess: () => void queryClient.invalidateQueries({ queryKey: [HISTORY_PATH] }),
  });
  return (
    <Panel title={name} label="Receiver" back={{ to: 'Receivers', onBack }}>
      <ButtonRow>
        {isAdmin && integrations.length > 0 && (
          <Button leftSection={<SendIcon />} loading={test.isPending} onClick={() => test.mutate()}>
            Send test
          </Button>
        )}
        {!isPerson && (
          <LinkButton leftSection={<RouteIcon />} href={formatAddress(['routing'], [['text', name]])}>
            Show routes
          </LinkButton>
        )}
      </ButtonRow>
      <div className={classes.testResults} role="status" aria-label="Test result">
        {test.error && <Note tone="critical">Test failed: {test.error.message}</Note>}
        {test.data?.integrations.map((result) => (
          <TestResult key={result.integration} result={result} />
        ))}
      </div>
      {escalation !== undefined && (
        <PanelSection title="Escalation policy">
          <PolicySteps steps={escalation} receiversByName={receiversByName} />
        </PanelSection>
      )}
      {integrations.length > 0 && (
        <PanelSection title={isPerson ? 'Contact methods' : 'Integrations'}>
          <Rows>
            {integrations.map((integration) => (
              <IntegrationRow key={integration.integration} integration={integration} />
            ))}
          </Rows>
        </PanelSection>
      )}
      <RecentNotifications name={name} />
    </Panel>
  );
}

function TestResult({ result }: { result: IntegrationTest }) {
  const { integration, outcome, fallbackReason, error = 'unknown error', durationMs } = result;
  const details = `${formatIntegration(integration)}, ${Math.round(durationMs)} ms`;
  const response = describeTestResponse(result);
  const isDelivered = outcome === 'delivered';
  const deliveredTone = fallbackReason === undefined ? 'good' : 'warning';
  return (
    <Note tone={isDelivered ? deliveredTone : 'critical'}>
      {!isDelivered && `Failed (${details}): ${error}`}
      {isDelivered && fallbackReason === undefined && `Delivered (${details})`}
      {isDelivered &&
        fallbackReason !== undefined &&
        `Delivered with the fallback message (${details}): ${fallbackReason}`}
      {response !== null && <div className="dimmed">Response: {response}</div>}
    </Note>
  );
}

interface PolicyStepsProps {
  readonly steps: readonly EscalationStep[];
  readonly receiversByName: ReceiversByName;
}

/** Lists whom each step would page now, and by which contact methods. */
function PolicySteps({ steps, receiversByName }: PolicyStepsProps) {
  const targets = steps.flatMap((step) =>
    listStepTargets(step).map((target, index) => ({ ...target, after: index === 0 ? step.after : '' })),
  );
  return (
    <ol className={classes.policy}>
      {targets.map(({ name, schedule, after }, index) => {
        const receiver = receiversByName.get(name ?? '');
        const icon = name === null ? <WarningIcon /> : <ReceiverIcon receiver={receiver} />;
        return (
          <li key={index}>
            <small>{after === '0s' ? '0m' : after}</small>
            {receiver?.isPerson ? (
              <Avatar name={receiver.name} />
            ) : (
              <Mark tone={name === null ? 'warning' : 'plain'}>{icon}</Mark>
            )}
            <div>
              <b>{name ?? 'No one'}</b>
              {schedule !== null && `${name === null ? ' is' : ','} on call for ${schedule}`}
              <div className={classes.contacts}>
                <ContactStatuses integrations={receiver?.integrations ?? []} />
              </div>
            </div>
          </li>
        );
      })}
    </ol>
  );
}

function IntegrationRow({ integration }: { integration: IntegrationStatus }) {
  const { integration: key, destination, history, lastAttempt, waiting } = integration;
  const { pausedUntil } = clearExpiredPause(integration, useNow());
  const detail = (
    <>
      {describeCounts(history?.hours ?? [])} in the last 24 hours
      {waiting > 0 && `, ${waiting} pending`}
      {pausedUntil !== null && (
        <div className="warning">
          Rate limited until <ClockTime at={pausedUntil} seconds />
        </div>
      )}
      {history?.missedRecipients && (
        <div className="warning">
          Not delivered to {history.missedRecipients.addresses} at <ClockTime at={history.missedRecipients.at} />
        </div>
      )}
      {lastAttempt?.outcome === 'failed' && <div className="error">{lastAttempt.error}</div>}
    </>
  );
  return (
    <Row>
      <Item title={formatIntegration(key)} note={destination} detail={detail} />
      <Cell>
        {lastAttempt !== null && (
          <StatusText tone={lastAttempt.outcome === 'failed' ? 'critical' : 'good'}>
            {lastAttempt.outcome === 'failed' && 'Failed '}
            <Age at={lastAttempt.at} />
          </StatusText>
        )}
      </Cell>
    </Row>
  );
}

const MAX_RECENT = 8;

function RecentNotifications({ name }: { name: string }) {
  const query = useTimeline({ receiver: name, kind: 'delivered,failed' }, MAX_RECENT);
  const events = query.data?.pages[0]?.events.filter(
    (event) => event.kind === 'delivered' || isFailedNotification(event),
  );
  const link = (
    <a className="link" href={formatFilterAddress('history', { '@receiver': name })}>
      History
    </a>
  );
  return (
    <PanelSection title={IS_SHADOW ? 'Would have sent' : 'Recent notifications'} action={link}>
      {events === undefined && <NotLoaded query={query} />}
      {events?.length === 0 && <p className="small-print">The history has none.</p>}
      <Rows>
        {events?.map((event) => (
          <NotificationRow key={event.id} event={event} name={name} />
        ))}
      </Rows>
    </PanelSection>
  );
}

/** Renders a notification that was delivered or failed. `name` is the receiver whose panel is open. */
function NotificationRow({ event, name }: { event: TimelineEvent; name: string }) {
  const { at, kind, receiver = name, integration = '' } = event;
  const { alertname, ...others } = getDeliveryDetail(event).groupLabels ?? {};
  const subject = isTestNotification(event) ? 'Test' : (alertname ?? Object.values(others).join(', '));
  const method = formatIntegration(integration);
  const way = receiver === name ? method : `${receiver} by ${method}`;
  const isDelivered = kind === 'delivered';
  return (
    <Row>
      <Item title={subject || 'All alerts'} detail={isDelivered ? way : `${way} failed: ${getFailureReason(event)}`} />
      <Cell>
        <StatusText tone={isDelivered ? 'good' : 'critical'}>
          <ClockTime at={at} />
        </StatusText>
      </Cell>
    </Row>
  );
}
