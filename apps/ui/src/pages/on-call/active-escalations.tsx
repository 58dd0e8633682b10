import type { Escalations } from '@tocsin/api/receivers';
import { readAlertName } from '@tocsin/labels/label-set';
import { useMemo } from 'react';
import { useApi } from '../../api/request';
import { formatAlertAddress } from '../../browser/address';
import { Card, Item, LimitedList, Row } from '../../components/card';
import { AcknowledgeIcon, PagerIcon } from '../../components/icons';
import { NotLoaded } from '../../components/states';
import { Mark } from '../../components/tones';
import { formatFilterAddress } from '../../features/filter/filter-params';
import { useLive } from '../../live/use-live';
import { ClockTime } from '../../time/times';
import { type ActiveEscalation, listActiveEscalations } from './on-call';
import type { OnCallMatches } from './search-on-call';

const REFRESH_MS = 10_000;

/** Loads the escalations, and keeps them up to date. */
export function useEscalations() {
  return useApi<Escalations>('tocsin/v1/escalations', { refetchInterval: REFRESH_MS });
}

/** Lists the alert groups for which people are being paged, or renders nothing if there are none. */
export function ActiveEscalations({ matches }: { matches: OnCallMatches }) {
  const query = useEscalations();
  const { alerts, groups, isLoaded } = useLive();
  const { data } = query;
  const active = useMemo(() => data && listActiveEscalations(data, { alerts, groups }), [data, alerts, groups]);
  if (active === undefined || !isLoaded) return <NotLoaded query={query} title="Could not load escalations" />;
  const found = active.filter(
    ({ group, people }) => matches.hasPolicy(group.receiver) || people.some(matches.hasPerson),
  );
  if (found.length === 0 && !data?.more) return null;
  return (
    <Card title="Active escalations" footer={data?.more ? `${data.more} more groups are not shown.` : undefined}>
      <LimitedList entries={found} limit={4}>
        {(escalation) => <EscalationRow key={escalation.group.id} {...escalation} />}
      </LimitedList>
    </Card>
  );
}

function EscalationRow({ group: { labels, receiver }, summary, alerts, people }: ActiveEscalation) {
  const names = new Set(alerts.map((alert) => readAlertName(alert.labels)));
  const places = Object.values(labels).filter((value) => !names.has(value));
  const only = alerts.length === 1 ? alerts[0] : undefined;
  const isAcknowledged = people.length > 0;
  const progress = summary.map((part, at) => (typeof part === 'string' ? part : <ClockTime key={at} at={part.time} />));
  return (
    <Row>
      <Item
        lead={
          <Mark tone={isAcknowledged ? 'plain' : 'critical'}>
            {isAcknowledged ? <AcknowledgeIcon /> : <PagerIcon />}
          </Mark>
        }
        title={[...names].slice(0, 3).join(', ') || receiver}
        note={[...places, ...(only ? [] : [`${alerts.length} alerts`])].join(' · ')}
        detail={isAcknowledged ? `Acknowledged by ${people.join(' and ')}` : progress}
        href={
          only
            ? formatAlertAddress(only.fingerprint)
            : formatFilterAddress('alerts', { ...labels, '@receiver': receiver })
        }
      />
    </Row>
  );
}
