import { hostname } from 'node:os';
import type { ReceiverTest } from '@tocsin/api/receivers';
import { didYouMean } from '@tocsin/common/errors/input-errors';
import { nullLog } from '@tocsin/common/log/log';
import { machineClock } from '@tocsin/common/time/clock';
import { quote } from '@tocsin/go/text/quote';
import { NO_AUDIT_LOG } from '@tocsin/http/server/access/audit-log';
import type { NotifierConfig } from '@tocsin/notifier/config';
import {
  activateConfig,
  buildIntegrations,
  describeUnknownIntegration,
  NO_TIMELINE,
  TestNotificationsService,
  type TestRequest,
} from '@tocsin/notifier/receivers';
import { HTTP_OPTIONS } from '../client/call-api';
import { UsageError } from '../command-line/command';

/** Links in the notification point to where a notifier with default flags would run. */
const OUTGOING = { ...HTTP_OPTIONS, externalUrl: () => `http://${hostname()}:9093` };

/**
 * Sends a test notification from this process, and returns the result in the form of the API. Throws if the receiver or
 * integration doesn't exist, or can't be built.
 */
export async function testReceiverLocally(
  config: NotifierConfig,
  name: string,
  request: TestRequest,
): Promise<ReceiverTest> {
  // Build only this receiver, because the certificates of the others may not be on this machine.
  const receivers = config.receivers.filter((receiver) => receiver.name === name);
  const integrations = await buildIntegrations({ ...config, receivers }, OUTGOING);
  const active = activateConfig({ config, integrations }, { alerts: new Map(), onChange: () => {} });
  const service = new TestNotificationsService(active, machineClock, NO_TIMELINE, NO_AUDIT_LOG, nullLog);
  const result = await service.send(name, request).finally(() => integrations.close());
  if (result.kind === 'done') return { receiver: name, integrations: result.integrations };
  if (result.kind === 'unknown integration') {
    throw new UsageError(describeUnknownIntegration(name, request.integration, result.known));
  }
  // The first test can't exceed the rate limit, so the only other result is an unknown receiver.
  const names = config.receivers.map((receiver) => receiver.name);
  throw new UsageError(`unknown receiver ${quote(name)}${didYouMean(name, names)}`);
}
