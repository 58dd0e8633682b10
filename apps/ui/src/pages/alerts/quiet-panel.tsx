import { Button } from '@mantine/core';
import { useMutation } from '@tanstack/react-query';
import type { ReceiverTest, Schedule, Schedules } from '@tocsin/api/receivers';
import type { Silence } from '@tocsin/api/silences';
import { ascending } from '@tocsin/common/order';
import { useAccess } from '../../access/use-access';
import { request, useApi } from '../../api/request';
import { formatAddress } from '../../browser/address';
import { Item, LimitedList, Row, Rows } from '../../components/card';
import { PagerIcon, SuppressedIcon, SwapIcon } from '../../components/icons';
import { OnCallAvatar, useOwnPerson } from '../../components/person';
import { ButtonRow, Panel, PanelSection } from '../../components/screen';
import { Mark, Note } from '../../components/tones';
import { useLive } from '../../live/use-live';
import { ClockTime, useNow } from '../../time/times';

const REFRESH_MS = 60_000;
const MAX_UPCOMING = 4;

/** Renders who is on call, and what is coming up. Renders nothing without schedules and planned silences. */
export function QuietPanel() {
  const { data } = useApi<Schedules>('tocsin/v1/schedules?weeks=2', { refetchInterval: REFRESH_MS });
  const schedules = data?.schedules ?? [];
  const upcoming = listUpcoming(schedules, useLive().silences.values(), useNow(60_000));
  const me = useOwnPerson();
  const upcomingRows = <Rows>{upcoming.map(renderUpcoming)}</Rows>;
  if (schedules.length === 0) return upcoming.length > 0 && <Panel title="Coming up">{upcomingRows}</Panel>;
  const link = (
    <a className="link" href="#/on-call">
      Calendar
    </a>
  );
  return (
    <Panel title="On call now" action={link}>
      <LimitedList entries={schedules} limit={6}>
        {(schedule) => <DutyRow key={schedule.name} schedule={schedule} me={me} />}
      </LimitedList>
      {me !== undefined && <TestPage person={me} />}
      {upcoming.length > 0 && <PanelSection title="Coming up">{upcomingRows}</PanelSection>}
    </Panel>
  );
}

function DutyRow({ schedule: { name, shifts }, me }: { schedule: Schedule; me: string | undefined }) {
  const { person = null, until = null } = shifts[0] ?? {};
  const detail = (
    <>
      {name}
      {until !== null && ' · until '}
      {until !== null && <ClockTime at={until} />}
    </>
  );
  return (
    <Row>
      <Item
        lead={<OnCallAvatar person={person} />}
        title={person ?? 'No one is on call'}
        note={person === me && 'you'}
        detail={detail}
      />
    </Row>
  );
}

/** Lets the user send a test page to their own contact methods, if they may send tests. */
function TestPage({ person }: { person: string }) {
  const { isAdmin } = useAccess();
  const path = `tocsin/v1/receivers/${encodeURIComponent(person)}/test`;
  const test = useMutation({ mutationFn: () => request<ReceiverTest>(path, { method: 'POST' }) });
  if (!isAdmin) return null;
  return (
    <PanelSection title="Would a page reach you?">
      <p className="small-print">A test uses all your contact methods and pages no one else.</p>
      <ButtonRow>
        <Button leftSection={<PagerIcon />} loading={test.isPending} onClick={() => test.mutate()}>
          Send me a test page
        </Button>
      </ButtonRow>
      {test.error !== null && <Note tone="critical">The test failed: {test.error.message}</Note>}
      {test.data?.integrations.map(({ integration, outcome, error }) => (
        <Note key={integration} tone={outcome === 'delivered' ? 'good' : 'critical'}>
          {integration}: {outcome === 'delivered' ? 'delivered' : `failed: ${error}`}
        </Note>
      ))}
    </PanelSection>
  );
}

/** A handover or the start of a silence. */
interface Upcoming {
  readonly kind: 'handover' | 'silence';
  readonly title: string;
  readonly href: string;
  readonly atMs: number;
}

/** Returns the next few handovers and silences, the earliest first. */
function listUpcoming(schedules: readonly Schedule[], silences: Iterable<Silence>, nowMs: number): Upcoming[] {
  const handovers = schedules.flatMap(({ name, shifts: [, next] }): Upcoming[] => {
    if (next === undefined) return [];
    const title = next.person === null ? `No one is on call in ${name}` : `${next.person} takes over ${name}`;
    return [{ kind: 'handover', title, href: '#/on-call', atMs: Date.parse(next.from) }];
  });
  const pending = [...silences].filter(({ status }) => status.state === 'pending');
  const starts = pending.map(({ id, comment, startsAt }): Upcoming => {
    return { kind: 'silence', title: comment, href: formatAddress(['silences', id]), atMs: Date.parse(startsAt) };
  });
  const future = [...handovers, ...starts].filter(({ atMs }) => atMs > nowMs);
  return future.sort(ascending('atMs')).slice(0, MAX_UPCOMING);
}

function renderUpcoming({ kind, title, href, atMs }: Upcoming) {
  const isSilence = kind === 'silence';
  const mark = <Mark tone={isSilence ? 'silenced' : 'plain'}>{isSilence ? <SuppressedIcon /> : <SwapIcon />}</Mark>;
  const detail = (
    <>
      {isSilence && 'Silence from '}
      <ClockTime at={atMs} />
    </>
  );
  return (
    <Row key={href + title}>
      <Item lead={mark} title={title || 'Silence'} detail={detail} href={href} />
    </Row>
  );
}
