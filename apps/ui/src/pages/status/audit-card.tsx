import { keepPreviousData } from '@tanstack/react-query';
import type { AuditEntries, AuditEntry, LoginMethod } from '@tocsin/api/access';
import { DAY_MS } from '@tocsin/common/time/units';
import { useState } from 'react';
import { useApi } from '../../api/request';
import { formatAddress } from '../../browser/address';
import { Card, Cell, Item, LimitedList, Row } from '../../components/card';
import { WebhookIcon } from '../../components/icons';
import { Avatar } from '../../components/person';
import { Mark } from '../../components/tones';
import { localizeTimes } from '../../time/format-time';
import { ClockTime, useClockFormat } from '../../time/times';
import { describeAuditEntry } from './audit-entry';

const REFRESH_MS = 10_000;
const FIRST_ENTRIES = 6;
/** The maximum number of entries that the API returns. */
const ALL_ENTRIES = 1_000;

const METHODS: Readonly<Record<LoginMethod, string>> = {
  openid: 'Single sign-on',
  proxy: 'Login proxy',
  token: 'API token',
  basic_auth: 'Password',
  link: 'Notification link',
  anonymous: 'No login',
};

/** Renders who changed what. Only admins may read it. */
export function AuditCard() {
  const [limit, setLimit] = useState(FIRST_ENTRIES);
  const { data, error } = useApi<AuditEntries>(`tocsin/v1/audit?limit=${limit}`, {
    refetchInterval: REFRESH_MS,
    placeholderData: keepPreviousData,
  });
  if (data === undefined) {
    if (error === null) return null;
    return (
      <Card title="Audit log" isPadded>
        The audit log can't be read: {error.message}
      </Card>
    );
  }
  const { entries, hasMore, retentionMs } = data;
  const kept = retentionMs >= 2 * DAY_MS ? ` Kept for ${Math.floor(retentionMs / DAY_MS)} days.` : '';
  const showAll = hasMore && limit < ALL_ENTRIES && (
    <button type="button" className="link" onClick={() => setLimit(ALL_ENTRIES)}>
      Show all
    </button>
  );
  const footer = hasMore && entries.length === ALL_ENTRIES ? 'For older entries, run tocsin audit.' : undefined;
  return (
    <Card
      title="Audit log"
      note={`Who changed what.${kept}`}
      action={showAll}
      footer={footer}
      isPadded={entries.length === 0}
    >
      {entries.length === 0 ? (
        'No one has changed anything yet.'
      ) : (
        <LimitedList columns="minmax(0, 1fr) 8rem auto" isTight entries={[...entries.entries()]} limit={100}>
          {([index, entry]) => <AuditRow key={index} entry={entry} />}
        </LimitedList>
      )}
    </Card>
  );
}

function AuditRow({ entry }: { entry: AuditEntry }) {
  const { at, login, via, action, id } = entry;
  const { who, what } = describeAuditEntry(entry);
  const formatTime = useClockFormat();
  const isProgram = via === 'token' || via === 'basic_auth' || via === 'anonymous';
  const lead = isProgram ? (
    <Mark tone="plain">
      <WebhookIcon />
    </Mark>
  ) : (
    <Avatar name={login} />
  );
  const link = action.startsWith('silence.') && id !== undefined && { href: formatAddress(['silences', id]) };
  return (
    <Row>
      <Item lead={lead} title={who} detail={localizeTimes(what, formatTime)} {...link} />
      <Cell>
        <span className="dimmed">{METHODS[via]}</span>
      </Cell>
      <Cell>
        <span className="dimmed">
          <ClockTime at={at} />
        </span>
      </Cell>
    </Row>
  );
}
