import type { Member } from '@tocsin/api/health';
import type { Cluster } from '@tocsin/api/status';
import { Card, Cell, HeadingRow, Item, Row, Rows } from '../../components/card';
import { ServerIcon } from '../../components/icons';
import { StatusText } from '../../components/tones';
import { ClockTime, TimeFromNow } from '../../time/times';

/**
 * Lists the running notifiers and evaluators. Renders nothing for a single process without Redis. With Redis, even one
 * member is listed, because the others may have crashed.
 */
export function MembersCard({ members, cluster }: { members: readonly Member[]; cluster: Cluster }) {
  if (cluster.mode === 'standalone' && new Set(members.map(({ name }) => name)).size < 2) return null;
  const getHash = (name: string | null) => cluster.instances.find((instance) => instance.name === name)?.config;
  const isDifferent = ({ role, name }: Member): boolean =>
    role === 'notifier' && (getHash(name) ?? getHash(cluster.self)) !== getHash(cluster.self);
  return (
    <Card>
      <Rows columns="minmax(0, 1fr) 6rem 4rem 11rem" label="Cluster members">
        <HeadingRow title="Cluster members" count={members.length}>
          <span>Version</span>
          <span>Up for</span>
          <span>Configuration</span>
        </HeadingRow>
        {members.map((member) => {
          const { name, role, address, isSelf, report } = member;
          return (
            <Row key={`${role} ${name}`}>
              <Item
                lead={<ServerIcon />}
                title={report?.hostname ?? name}
                note={isSelf ? `${role}, this one` : role}
                detail={
                  <>
                    {address} {report?.fault && <StatusText tone="warning">Can't {report.fault.task}</StatusText>}
                  </>
                }
              />
              <Cell>{report?.version}</Cell>
              <Cell>{report && <TimeFromNow at={report.startedAt} isShort />}</Cell>
              <ConfigurationCell member={member} isDifferent={isDifferent(member)} />
            </Row>
          );
        })}
      </Rows>
    </Card>
  );
}

/** Renders when a member loaded its configuration. `isDifferent` compares it with that of the responding notifier. */
function ConfigurationCell({ member: { report }, isDifferent }: { member: Member; isDifferent: boolean }) {
  const loaded = report && (
    <>
      Loaded <ClockTime at={report.reload.loadedAt} />
    </>
  );
  const hasFailed = report?.reload.failure !== undefined;
  if (!hasFailed && !isDifferent) return <Cell>{loaded && <StatusText tone="good">{loaded}</StatusText>}</Cell>;
  return (
    <Cell detail={loaded}>
      <StatusText tone="warning">{hasFailed ? 'Reload failed' : 'Different configuration'}</StatusText>
    </Cell>
  );
}
