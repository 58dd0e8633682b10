import type { Sender } from '@tocsin/api/health';
import { Card, Cell, Item, LimitedList, Row } from '../../components/card';
import { StatusText, type Tone } from '../../components/tones';
import { formatShortDuration } from '../../time/format-time';
import { Age } from '../../time/times';
import { HistoryTicks } from './check-chain';

const TONES_BY_STATE: Readonly<Record<Sender['state'], Tone>> = {
  'on time': 'good',
  awaited: 'plain',
  late: 'critical',
  irregular: 'plain',
};

/** Lists when each sender last sent an alert. Renders nothing if there are no senders. */
export function SendersCard({ senders }: { senders: readonly Sender[] }) {
  if (senders.length === 0) return null;
  return (
    <Card title="Senders" action={<small>Last alert received</small>}>
      <LimitedList columns="minmax(0, 17rem) minmax(6rem, 1fr) 6.5rem" entries={senders} limit={8}>
        {({ name, state, lastAlertAt, heartbeat, history }) => (
          <Row key={name}>
            <Item title={name} detail={describeHabit(heartbeat)} />
            <Cell isBelow>
              <HistoryTicks history={history} />
            </Cell>
            <Cell>
              <StatusText tone={TONES_BY_STATE[state]}>
                <Age at={lastAlertAt} />
              </StatusText>
            </Cell>
          </Row>
        )}
      </LimitedList>
    </Card>
  );
}

function describeHabit(heartbeat: Sender['heartbeat']): string {
  if (heartbeat === undefined) return 'Does not send regularly';
  return `Sends ${heartbeat.alertname || 'an alert'} every ${formatShortDuration(heartbeat.intervalMs)}`;
}
