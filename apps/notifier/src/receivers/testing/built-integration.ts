import { machineClock } from '@tocsin/common/time/clock';
import { runToCompletion } from '@tocsin/common/time/slices';
import { onTestFinished } from 'vitest';
import { checkConfig } from '../../config/check-config';
import { compileConfig } from '../../config/compile-config';
import type { Integration, Notification } from '../integration';
import { aNotification } from '../integration.contract';
import { buildIntegration } from '../configured.integration';
import { usesMessage } from '../default-message';
import { type Configs, importSender, type IntegrationConfig, integrationKinds, type Kind } from '../integration-kinds';
import type { IntegrationContext, SendHttp } from '../sending/sender';
import { getBuiltInTemplates } from '../templates/go-templates';
import { NotificationFacts } from '../templates/notification-facts';
import { withHandlebars } from '../templates/open-templates.loader';
import { type Rendering, renderMessage } from '../templates/rendering';
import type { Templates } from '../templates/templates';
import { fakeTemplates } from '../templates/testing/fake-templates';

const senders = new Map(
  await Promise.all(integrationKinds.map(async (kind) => [kind, await importSender(kind)] as const)),
);

const builtInLibrary = await withHandlebars(getBuiltInTemplates());

/** With the real built-in templates or a `library`, integrations may send Tocsin's own message, as in a notifier. */
function aContext(config: IntegrationConfig, overrides: ContextOverrides): IntegrationContext {
  const { isForPerson = false, usesAlertmanagerMessages = false, ...context } = overrides;
  const templates = context.library ?? (context.templates === builtInLibrary.go ? builtInLibrary : undefined);
  const isUsed = templates !== undefined && usesMessage(config, { templates, usesAlertmanagerMessages }, isForPerson);
  return {
    userAgent: 'Tocsin/test',
    externalUrl: () => 'http://tocsin.test',
    clock: machineClock,
    environment: {},
    templates: fakeTemplates(),
    ...context,
    library: isUsed ? templates : undefined,
  };
}

/** An entry of `<kind>_configs` with the values that it inherits from `global`. Throws if it is invalid. */
export function configOf<K extends Kind>(kind: K, entry: object, global: object = {}): Configs[K] {
  return integrationConfigOf(kind, entry, global).config as Configs[K];
}

function integrationConfigOf(kind: Kind, entry: object, global: object): IntegrationConfig {
  const text = JSON.stringify({
    global,
    route: { receiver: 'team' },
    receivers: [{ name: 'team', [`${kind}_configs`]: [entry] }],
  });
  const checked = runToCompletion(checkConfig(text, 'fallback'));
  if (!checked.ok) throw new Error(checked.findings.map(({ message }) => message).join('; '));
  return compileConfig(checked.file, text).receivers[0]!.integrations[0]!;
}

type ContextOverrides = Partial<IntegrationContext> & {
  global?: object;
  index?: number;
  isForPerson?: boolean;
  usesAlertmanagerMessages?: boolean;
};

/** The integration `team/<kind>/<index>`. It is closed after the test. */
export function builtIntegration(
  kind: Kind,
  entry: object,
  { global = {}, index = 0, ...context }: ContextOverrides = {},
): Integration {
  const config = { ...integrationConfigOf(kind, entry, global), index };
  return closedAfterTest(buildIntegration('team', config, aContext(config, context), senders.get(kind)!));
}

/** As `builtIntegration`, with a sender created by the test: for kinds whose URL cannot be configured. */
export function builtWithSender<K extends Kind>(
  kind: K,
  entry: object,
  send: SendHttp<Configs[K]>,
  { global = {}, ...context }: ContextOverrides = {},
): Integration {
  const config = integrationConfigOf(kind, entry, global);
  return closedAfterTest(buildIntegration('team', config, aContext(config, context), { send }));
}

function closedAfterTest(integration: Integration): Integration {
  onTestFinished(() => integration.close());
  return integration;
}

/** The message that `make` creates for a notification to the receiver `team`. Throws if it fails. */
export function rendered<T>(
  make: (rendering: Rendering) => T,
  notification: Partial<Notification> = {},
  templates: Templates = fakeTemplates(),
): T {
  const facts = new NotificationFacts(aNotification(notification), 'team', 'http://tocsin.test');
  const result = renderMessage(facts, templates, make);
  if (!result.ok) throw new Error(result.error);
  return result.message;
}
