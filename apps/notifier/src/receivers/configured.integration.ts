import { hash } from 'node:crypto';
import { indexBy } from '@tocsin/common/collections';
import { isBug } from '@tocsin/common/log/stack';
import { Secret } from '@tocsin/config/secret';
import { excerpt } from '@tocsin/http/client/http-result';
import { redact } from '@tocsin/http/client/redact';
import { type MessageConfig, usesMessage } from './default-message';
import type { DeliveryOutcome } from './delivery';
import { type Integration, type Notification, type OnRequest, type OnResponse, toLoggedGroupKey } from './integration';
import { describeIntegration, type IntegrationConfig, type SenderCode, settings } from './integration-kinds';
import { wantsAcknowledgements } from './integrations/webhook/webhook.schema';
import { HttpSender } from './sending/http.sender';
import { listActionTokens, redactBug } from './sending/redact-request';
import { type Attempt, type IntegrationContext, NotSent, rejected } from './sending/sender';
import type { KindTraits } from './settings/integration-settings.schema';
import { buildAcknowledgedMessage, type FallbackMessage, buildNoDataMessage } from './templates/fallback-message';
import { NotificationFacts } from './templates/notification-facts';
import { withHandlebars } from './templates/open-templates.loader';
import { renderMessage } from './templates/rendering';

/**
 * The length at which errors are truncated. Tocsin stores and displays errors, and an error can contain a receiver's
 * whole response, such as a proxy's HTML.
 */
const MAX_ERROR_LENGTH = 1_000;

/**
 * Builds an integration that can send notifications, from its settings and the sender module for its kind, such as
 * Slack or email. Throws if a file that the integration needs, such as a TLS certificate, is unusable.
 */
export function buildIntegration(
  receiver: string,
  configured: IntegrationConfig,
  context: IntegrationContext,
  code: SenderCode<never>,
): Integration {
  // The cast is safe, because `integration-kinds.ts` pairs each sender with the settings type that it expects.
  const config = configured.config as never;
  const sender = 'send' in code ? new HttpSender(config, context, code.send) : new code.Sender(config, context);
  const described = describeIntegration(receiver, configured);
  const { traits } = settings[configured.kind];
  const running = new Set<Promise<DeliveryOutcome>>();
  let settingsHash: string | undefined;

  async function attempt(
    notification: Notification,
    signal: AbortSignal,
    onResponse?: OnResponse,
    onRequest?: OnRequest,
  ): Promise<DeliveryOutcome> {
    const unknownAs = traits.isForPrograms ? 'resolved' : 'unknown';
    const facts = new NotificationFacts(notification, receiver, context.externalUrl(), unknownAs);
    let templateError: string | null = null;
    const logIfBug = (error: unknown): void => {
      if (!isBug(error)) return;
      context.log?.error('Unexpected error in a notification', {
        integration: described.key,
        groupKey: toLoggedGroupKey(notification.groupKey),
        err: redactBug(error, configured.config, notification),
      });
    };
    const render: Attempt['render'] = (make, renderedFacts = facts, builtIn = builtInMessage(traits, facts)) => {
      const rendered = renderMessage(renderedFacts, context.templates, make, builtIn, context.library);
      logIfBug(rendered.bug);
      if (!rendered.ok) throw new NotSent(rejected(rendered.error));
      templateError ??= rendered.fallbackReason;
      return rendered.message;
    };
    const outcome = await sender
      .send({ integrationKey: described.key, notification, facts, signal, render, logIfBug, onRequest, onResponse })
      .catch((error: unknown) => {
        if (error instanceof NotSent) return error.outcome;
        throw redactBug(error, configured.config, notification);
      });
    return withShortErrors(outcome, notification, templateError);
  }

  return {
    ...described,
    ignoresAcknowledgements: ignoresAcknowledgements(configured, context.templates),
    hasProxy: hasProxy(configured),
    hashSettings: () => (settingsHash ??= hash('sha256', JSON.stringify(config, revealValue))),
    notify(notification, signal, onResponse, onRequest) {
      // The bodies of other kinds can have credentials, such as routing keys, and are of no use to a developer.
      const onWebhookRequest = configured.kind === 'webhook' ? onRequest : undefined;
      const outcome = attempt(notification, signal, onResponse, onWebhookRequest).finally(() =>
        running.delete(outcome),
      );
      running.add(outcome);
      return outcome;
    },
    async close() {
      await Promise.allSettled(running);
      await sender.close();
    },
  };
}

/** Returns the template engines of an integration. It loads Handlebars only if Tocsin's own message may be sent. */
export async function loadEngines(
  integration: IntegrationConfig,
  config: MessageConfig,
  isForPerson: boolean,
): Promise<Pick<IntegrationContext, 'templates' | 'library'>> {
  const library = usesMessage(integration, config, isForPerson) ? await withHandlebars(config.templates) : undefined;
  return { templates: config.templates[integration.config.templateLanguage], library };
}

/** Returns whether an integration is notified as if no one had acknowledged anything. */
export function ignoresAcknowledgements(
  configured: IntegrationConfig,
  templates: IntegrationContext['templates'],
): boolean {
  if (settings[configured.kind].traits.takesOnlyPages) return true;
  return configured.kind === 'webhook' && !wantsAcknowledgements(configured.config, templates);
}

function hasProxy({ kind, config }: IntegrationConfig): boolean {
  if (kind === 'email') return false;
  const { url, fromEnvironment } = config.httpConfig.proxy;
  return fromEnvironment || url.reveal() !== '';
}

/** A replacer for `JSON.stringify` that keeps the values that JSON would hide or reject. */
function revealValue(this: Record<string, unknown>, name: string, value: unknown): unknown {
  // `value` has already been through `toJSON`, which redacts secrets, so read the original property instead.
  const original = this[name];
  if (original instanceof Secret) return original.reveal();
  if (original instanceof Map || original instanceof Set) return [...original];
  return typeof value === 'bigint' ? String(value) : value;
}

function withShortErrors(
  outcome: DeliveryOutcome,
  notification: Notification,
  templateError: string | null,
): DeliveryOutcome {
  if (outcome.kind === 'delivered') {
    const fallbackReason = templateError ?? outcome.fallbackReason;
    return fallbackReason === undefined
      ? outcome
      : { ...outcome, fallbackReason: excerpt(fallbackReason, MAX_ERROR_LENGTH) };
  }
  const message = excerpt(redact(outcome.message, listActionTokens(notification)), MAX_ERROR_LENGTH);
  if (templateError === null) return { ...outcome, message };
  // Mention the template error, too. A receiver often rejects the fallback message because it lacks a value that the
  // failed template should have provided.
  return { ...outcome, message: `${message} (fallback message: ${excerpt(templateError, MAX_ERROR_LENGTH)})` };
}

/**
 * Returns the built-in message that replaces the user's templates when alerts are acknowledged or time out with no
 * data, and in messages about shifts. Returns null if the user's templates apply.
 */
function builtInMessage({ isForPrograms, incidents }: KindTraits, facts: NotificationFacts): FallbackMessage | null {
  if (isForPrograms) return null;
  if (facts.notification.shiftMessage !== undefined) return { ...facts.notification.shiftMessage, details: '' };
  if (facts.state === 'unknown') return buildNoDataMessage(facts);
  return facts.notification.acknowledgement === undefined || incidents === 'updated'
    ? null
    : buildAcknowledgedMessage(facts);
}

/** The integrations of one configuration, which can be looked up by key or by receiver. */
export class IntegrationRegistry {
  private readonly integrationsByKey: ReadonlyMap<string, Integration>;
  private readonly integrationsByReceiver: ReadonlyMap<string, readonly Integration[]>;
  private readonly lineKeysByPhone = new Map<string, string>();

  constructor(
    private readonly integrations: readonly Integration[],
    /** Why each configured integration could not be built, by integration key. No route uses these integrations. */
    private readonly unusable: ReadonlyMap<string, string> = new Map(),
  ) {
    this.integrationsByKey = indexBy(integrations, 'key');
    this.integrationsByReceiver = Map.groupBy(integrations, ({ receiver }) => receiver);
    for (const phone of integrations.filter(({ takesOnlyPages }) => takesOnlyPages)) {
      const settingsHash = phone.hashSettings?.();
      if (settingsHash === undefined) continue;
      const first = this.listForReceiver(phone.receiver).find((other) => other.hashSettings?.() === settingsHash);
      this.lineKeysByPhone.set(phone.key, (first ?? phone).key);
    }
  }

  /**
   * Returns the key of the integration whose limits and calls this one shares, which is normally its own. A receiver
   * can list a phone twice with the same settings, to ring again `after` a while. Different receivers share nothing,
   * because the keys of a call act for one of them.
   */
  getLineKey(key: string): string {
    return this.lineKeysByPhone.get(key) ?? key;
  }

  all(): readonly Integration[] {
    return this.integrations;
  }

  byKey(key: string): Integration | undefined {
    return this.integrationsByKey.get(key);
  }

  /** Returns why a configured integration could not be built. Null if it was built or isn't configured. */
  buildError(key: string): string | null {
    return this.unusable.get(key) ?? null;
  }

  listForReceiver(name: string): readonly Integration[] {
    return this.integrationsByReceiver.get(name) ?? [];
  }

  /** Waits for the notifications in flight, then closes all connections. */
  async close(): Promise<void> {
    await Promise.all(this.integrations.map((integration) => integration.close()));
  }
}
