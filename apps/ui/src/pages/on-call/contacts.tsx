import { useSettings } from '../../browser/local-storage';
import { Card, Cell, Item, LimitedList, Row } from '../../components/card';
import { Avatar } from '../../components/person';
import { ContactStatuses, formatReceiverAddress } from '../../features/receivers/receiver-parts';
import { isFailing, type ReceiverStatus } from '../../features/receivers/receiver-status';
import { formatDayAndTime } from '../../time/days';
import { useNow } from '../../time/times';
import type { ShiftsBySchedule } from './on-call';
import classes from './on-call.module.css';

interface Props {
  readonly people: readonly ReceiverStatus[];
  readonly schedules: ShiftsBySchedule;
}

/** Lists each person's contact methods: people with a failing one first, then in the order of their next shifts. */
export function Contacts({ people, schedules }: Props) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  if (people.length === 0) return null;
  const shifts = schedules.flat();
  const entries = people.map((person) => {
    const starts = shifts.filter((shift) => shift.person === person.name).map(({ fromMs }) => fromMs);
    return { person, hasFailure: person.integrations.some(isFailing), nextMs: Math.max(nowMs, Math.min(...starts)) };
  });
  // For two people without shifts, the difference of the two infinities is NaN, which `|| 0` turns into a tie.
  entries.sort((a, b) => Number(b.hasFailure) - Number(a.hasFailure) || Math.sign(a.nextMs - b.nextMs) || 0);
  const describeDuty = (nextMs: number): string => {
    if (nextMs === Infinity) return '';
    return nextMs === nowMs ? 'on call now' : `on call from ${formatDayAndTime(nextMs, nowMs, zone)}`;
  };
  return (
    <Card title="Contact methods" note="With the last delivery or failure. Select a person to send a test.">
      <LimitedList columns="minmax(0, 1fr) minmax(0, 1.3fr)" isTight entries={entries} limit={12}>
        {({ person: { name, integrations }, nextMs }) => (
          <Row key={name}>
            <Item
              lead={<Avatar name={name} />}
              title={name}
              note={describeDuty(nextMs)}
              href={formatReceiverAddress(name)}
            />
            <Cell isBelow>
              <div className={classes.contacts}>
                <ContactStatuses integrations={integrations} />
              </div>
            </Cell>
          </Row>
        )}
      </LimitedList>
    </Card>
  );
}
