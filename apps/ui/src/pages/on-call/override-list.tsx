import { Button } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import type { Override } from '@tocsin/api/overrides';
import { ascending } from '@tocsin/common/order';
import { useAccess } from '../../access/use-access';
import { getErrorMessage } from '../../api/request';
import { useSettings, useUserName } from '../../browser/local-storage';
import { Item, LimitedList, Row } from '../../components/card';
import { Avatar } from '../../components/person';
import { PanelSection } from '../../components/screen';
import { showFailure } from '../../components/toast';
import { StatusText } from '../../components/tones';
import { useNow } from '../../time/times';
import { formatShiftPeriod } from './on-call';
import { useOverrideChanges, useOverrides } from './overrides.api';
import type { OnCallMatches } from './search-on-call';

/** Lists the live overrides, earliest first, or renders nothing if there are none. */
export function OverrideList({ matches: { hasSchedule, hasPerson } }: { matches: OnCallMatches }) {
  const all = useOverrides().data?.overrides ?? [];
  const overrides = all.filter(
    ({ schedule, person, insteadOf }) => hasSchedule(schedule ?? '') || hasPerson(person) || hasPerson(insteadOf ?? ''),
  );
  if (overrides.length === 0) return null;
  return (
    <PanelSection title="Overrides">
      <LimitedList label="Overrides" entries={overrides.toSorted(ascending(({ from }) => Date.parse(from)))} limit={5}>
        {(override) => <OverrideRow key={override.id} {...override} />}
      </LimitedList>
    </PanelSection>
  );
}

function OverrideRow({ id, person, insteadOf, schedule, from, until, by, note, noEffect }: Override) {
  const { zone } = useSettings();
  const nowMs = useNow(60_000);
  const me = useUserName();
  const { mayRespond } = useAccess();
  const { expire } = useOverrideChanges();
  const expiry = useMutation({
    mutationFn: () => expire(id, me),
    onError: (error) => showFailure(id, `The override may still apply: ${getErrorMessage(error)}`),
  });
  // `nowMs` lags by up to a minute, and a new override would look as if it hadn't begun.
  const period = formatShiftPeriod({ fromMs: Date.parse(from), toMs: Date.parse(until) }, nowMs + 60_000, zone);
  const reason = note === '' ? '' : ` · ${by}: ${note}`;
  const problem = <StatusText tone="warning">No effect: {noEffect}</StatusText>;
  return (
    <Row>
      <Item
        lead={<Avatar name={person} isLarge />}
        title={insteadOf === null ? person : `${person} instead of ${insteadOf}`}
        detail={noEffect === undefined ? `${schedule ?? 'All schedules'} · ${period}${reason}` : problem}
      />
      {mayRespond && (
        <Button size="xs" disabled={expiry.isPending} onClick={() => expiry.mutate()}>
          Expire
        </Button>
      )}
    </Row>
  );
}
