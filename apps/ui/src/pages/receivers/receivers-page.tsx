import type { FailedNotifications } from '@tocsin/api/receivers';
import type { NotificationHistory } from '@tocsin/api/timeline';
import { indexBy, sumBy } from '@tocsin/common/collections';
import { useDeferredValue } from 'react';
import { useAccess } from '../../access/use-access';
import { useApi } from '../../api/request';
import { useParam } from '../../browser/use-address';
import { Card } from '../../components/card';
import { SearchField, useSelection } from '../../components/list-controls';
import { Screen } from '../../components/screen';
import { EmptyState, MissingRowWarning, NotLoaded, StaleDataWarning } from '../../components/states';
import { formatLargeCount } from '../../components/texts';
import { useReceiverStatuses } from '../../features/receivers/receivers';
import { IS_SHADOW } from '../../features/shadow/shadow';
import { ClockTime } from '../../time/times';
import { DeliveryProblems, FAILED_PATH } from './delivery-problems';
import { ReceiverList } from './receiver-list';
import { ReceiverPanel } from './receiver-panel';
import { listReceiverSections, searchReceivers } from './receiver-sections';

const REFRESH_MS = 5_000;

/** Renders `#/receivers?receiver=…&text=…`: what can't be delivered, and the delivery status of every receiver. */
export default function ReceiversPage() {
  const { query, receivers, history } = useReceiverStatuses(REFRESH_MS);
  const failedQuery = useApi<FailedNotifications>(FAILED_PATH, { refetchInterval: REFRESH_MS });
  const text = useDeferredValue(useParam('text'));
  const sections = listReceiverSections(receivers ?? [], text);
  const first = sections[0]?.receivers[0];
  const selection = useSelection('receiver', receivers ?? [], ({ name }) => name, first);
  const { isLoading } = useAccess();
  // Wait for the failed notifications and their buttons, which appear at the top and would push everything down.
  if (receivers === undefined || failedQuery.isPending || isLoading) return <NotLoaded query={query} />;
  const receiversByName = indexBy(receivers, 'name');
  const { selected, onBack } = selection;
  const search = <SearchField label="Search receivers" placeholder="Name or integration" />;
  const found = searchReceivers(receivers, text).flatMap(({ integrations }) => integrations);
  const foundHistory = text === '' ? {} : { integrations: found.flatMap((one) => one.history ?? []) };
  const totals = history && <Totals history={{ ...history, ...foundHistory }} />;
  const panel = selected && (
    <ReceiverPanel key={selected.name} receiver={selected} receiversByName={receiversByName} onBack={onBack} />
  );
  return (
    <Screen title="Receivers" state={totals} actions={search} panel={panel}>
      <StaleDataWarning query={query} />
      {selection.isMissing && <MissingRowWarning noun="receiver" />}
      {failedQuery.data === undefined && <NotLoaded query={failedQuery} title="Could not load failed notifications" />}
      <DeliveryProblems failed={failedQuery.data} text={text} receiversByName={receiversByName} />
      <Card>
        {sections.length === 0 ? (
          <EmptyState title="No receivers match" />
        ) : (
          <ReceiverList sections={sections} receiversByName={receiversByName} selection={selection} />
        )}
      </Card>
    </Screen>
  );
}

function Totals({ history }: { history: NotificationHistory }) {
  const hours = history.integrations.flatMap((integration) => integration.hours);
  const failed = sumBy(hours, (hour) => hour.failed);
  const total = failed + sumBy(hours, (hour) => hour.sent);
  const notifications = formatLargeCount(total, 'notification');
  return (
    <>
      {failed === 0
        ? `${notifications} ${IS_SHADOW ? 'would have been sent' : 'delivered'}`
        : `${failed} of ${notifications} failed`}{' '}
      since <ClockTime at={history.from} />
    </>
  );
}
