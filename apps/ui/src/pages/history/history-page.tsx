import { Box, NativeSelect } from '@mantine/core';
import type { Receivers } from '@tocsin/api/receivers';
import { useApi } from '../../api/request.client';
import { param, timeParam } from '../../browser/address';
import { changeParams, navigate, useAddress } from '../../browser/use-address';
import { ListPage } from '../../components/list-page';
import { FilterBar } from '../../filter/filter-bar';
import { parseFilterParams, withTerms } from '../../filter/filter-params';
import { isOnLabel, termText } from '../../filter/term';
import { HistoryList } from '../../history/history-list';
import { TimeInput } from '../../time/times';

/** Keys are values of the address parameter `show`. */
const contents = {
  all: { label: 'All', kind: 'delivered,dead-letter,acknowledgement,received' },
  notifications: { label: 'Notifications', kind: 'delivered,dead-letter' },
  failed: { label: 'Failed notifications', kind: 'dead-letter' },
  alerts: { label: 'Past alerts', kind: 'received' },
} as const;
type Content = keyof typeof contents;

/** Only notifications have a receiver. */
const withReceiver: readonly Content[] = ['notifications', 'failed'];

/** `#/history`: notifications, acknowledgements and past alerts by time. */
export default function HistoryPage() {
  const { params } = useAddress();
  const receiver = param(params, 'to');
  const show = param(params, 'show');
  const available = receiver === '' ? (Object.keys(contents) as Content[]) : withReceiver;
  const content = available.find((name) => name === show) ?? available[0] ?? 'all';
  const untilMs = timeParam(params, 'until');
  const { terms, errors } = parseFilterParams(params);
  const others = terms.filter((term) => !isOnLabel(term)).map(termText);
  const toolbar = (
    <>
      <Box flex="1 1 18rem" miw={0}>
        <FilterBar
          terms={terms}
          onChange={(next) => navigate(['history'], withTerms(params, next), { replace: true })}
          label="Filter history"
          placeholder={'alertname="DiskFull", team="web"'}
          errors={[...errors, ...others.map((text) => `${text}: the history can only be filtered by labels`)]}
        />
      </Box>
      <ReceiverSelect value={receiver} onChange={(to) => changeParams({ to })} />
      <NativeSelect
        size="sm"
        aria-label="Show"
        value={content}
        data={available.map((value) => ({ value, label: contents[value].label }))}
        onChange={(event) => changeParams({ show: event.currentTarget.value })}
      />
      <TimeInput
        label="Until"
        prefix="to"
        ms={untilMs}
        onChange={(ms) => changeParams({ until: ms === null ? '' : new Date(ms).toISOString() })}
      />
    </>
  );
  const query = {
    kind: contents[content].kind,
    ...(receiver !== '' && { receiver }),
    ...(untilMs !== null && { to: new Date(untilMs).toISOString() }),
  };
  return (
    <ListPage title="History" toolbar={toolbar}>
      <div className="scrolling">
        <HistoryList query={query} matchers={terms.filter(isOnLabel).map(({ matcher }) => matcher)} />
      </div>
    </ListPage>
  );
}

function ReceiverSelect({ value, onChange }: { value: string; onChange: (receiver: string) => void }) {
  const receivers = useApi<Receivers>('tocsin/v1/receivers').data?.receivers ?? [];
  const names = new Set([...receivers.map(({ name }) => name), value].filter(Boolean));
  return (
    <NativeSelect
      size="sm"
      aria-label="Receiver"
      value={value}
      data={[{ value: '', label: 'All receivers' }, ...[...names].sort()]}
      onChange={(event) => onChange(event.currentTarget.value)}
    />
  );
}
