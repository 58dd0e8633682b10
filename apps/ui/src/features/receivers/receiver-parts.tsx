import type { Receiver } from '@tocsin/api/receivers';
import { formatAddress } from '../../browser/address';
import { ChatIcon, MailIcon, PagerIcon, SuppressedIcon, WebhookIcon } from '../../components/icons';
import { StatusText } from '../../components/tones';
import { Age } from '../../time/times';
import { formatIntegration, isPaging } from './receiver-status';

/** Returns the URL hash that opens a receiver's or a person's panel in **Receivers**. */
export function formatReceiverAddress(name: string): string {
  return formatAddress(['receivers'], [['receiver', name]]);
}

/** Renders the icon for the way in which a receiver notifies. `receiver` is undefined while it loads. */
export function ReceiverIcon({ receiver }: { receiver: Receiver | undefined }) {
  if (receiver === undefined) return <WebhookIcon />;
  if (isPaging(receiver)) return <PagerIcon />;
  const kind = receiver.integrations[0]?.kind;
  if (kind === undefined) return <SuppressedIcon />;
  return <KindIcon kind={kind} />;
}

/** Renders the icon for a kind of integration, such as `slack`. */
export function KindIcon({ kind }: { kind: string }) {
  if (['pagerduty', 'opsgenie', 'victorops', 'incidentio', 'pushover'].includes(kind)) return <PagerIcon />;
  if (kind === 'email') return <MailIcon />;
  return ['webhook', 'sns', 'jira'].includes(kind) ? <WebhookIcon /> : <ChatIcon />;
}

/** Renders each contact method with its last delivery or failure, such as "ntfy 2h ago". */
export function ContactStatuses({ integrations }: Pick<Receiver, 'integrations'>) {
  return integrations.map(({ integration, lastAttempt }) => {
    const name = formatIntegration(integration);
    if (lastAttempt === null)
      return (
        <StatusText key={integration} tone="plain">
          {name}
        </StatusText>
      );
    const isFailed = lastAttempt.outcome === 'failed';
    return (
      <StatusText key={integration} tone={isFailed ? 'critical' : 'good'}>
        {name} {isFailed && 'failed '}
        <Age at={lastAttempt.at} />
      </StatusText>
    );
  });
}
