import type { Secret } from '@tocsin/config/secret';
import { excerpt } from '@tocsin/http/client/message-text';
import { redact } from '@tocsin/http/client/redact';
import type { DeliveryLimits, DeliveryOutcome } from '../notifications/delivery';
import { type Integration, integrationKey, type Notification } from '../notifications/integration';
import type { OnMuted } from '../routing/route';
import { ACKNOWLEDGED_AS } from './acknowledged-kinds';
import {
  incidentTargetOf,
  type IntegrationConfig,
  type Kind,
  maxAlertsOf,
  type SenderFactories,
} from './integration-kinds';
import type { IntegrationContext } from './sending/integration-context';
import { type HttpSettings, IntegrationHttpClient } from './sending/integration-http.client';
import type { Attempt, Sender } from './sending/sender';
import type { FallbackMessage } from './templates/fallback-message';
import { NotificationFacts } from './templates/notification-facts';
import { acknowledgedMessage, unknownMessage } from './templates/own-news';
import { renderBuiltIn, type Rendering, renderMessage, type RenderResult } from './templates/rendering';

/** Errors may contain the whole response of a receiver, such as the web page of a proxy. They are stored with each notification, and shown
 *  to people. */
const MAX_ERROR_LENGTH = 1_000;

/** An integration as configured. Its sender creates and sends the messages. */
export class ConfiguredIntegration<A extends Attempt> implements Integration {
  readonly kind: Kind;
  readonly index: number;
  readonly key: string;
  readonly sendResolved: boolean;
  readonly onMuted: OnMuted | null;
  readonly limits: DeliveryLimits;
  readonly maxAlerts: number;
  readonly incidentTarget?: readonly (string | Secret)[];
  private readonly running = new Set<Promise<DeliveryOutcome>>();

  constructor(
    readonly receiver: string,
    integration: IntegrationConfig,
    private readonly context: Pick<IntegrationContext, 'externalUrl' | 'templates'>,
    private readonly sender: Sender<A>,
    /** Adds what this kind of sender needs to an attempt. */
    private readonly extendAttempt: (attempt: Attempt) => A,
    private readonly onClose: () => Promise<void> = async () => {},
  ) {
    const { kind, index, config } = integration;
    const incidentTarget = incidentTargetOf(integration);
    this.kind = kind;
    this.index = index;
    this.key = integrationKey(receiver, kind, index);
    this.sendResolved = config.sendResolved;
    this.onMuted = config.onMuted;
    this.limits = config.limits;
    this.maxAlerts = maxAlertsOf(config);
    if (incidentTarget !== undefined) this.incidentTarget = incidentTarget;
  }

  notify(notification: Notification, signal: AbortSignal): Promise<DeliveryOutcome> {
    const attempt = this.attempt(notification, signal).finally(() => this.running.delete(attempt));
    this.running.add(attempt);
    return attempt;
  }

  async close(): Promise<void> {
    await Promise.allSettled(this.running);
    await this.sender.close?.();
    await this.onClose();
  }

  private async attempt(notification: Notification, signal: AbortSignal): Promise<DeliveryOutcome> {
    const { externalUrl, templates } = this.context;
    const unknownAs = ACKNOWLEDGED_AS[this.kind] === 'data' ? 'resolved' : 'unknown';
    const facts = new NotificationFacts(notification, this.receiver, externalUrl(), unknownAs);
    const builtIn = builtInMessage(this.kind, facts);
    let templateError: string | null = null;
    const render = <T>(make: (rendering: Rendering) => T, renderedFacts = facts): RenderResult<T> => {
      const rendered =
        builtIn === null
          ? renderMessage(renderedFacts, templates, make)
          : renderBuiltIn(builtIn, renderedFacts, templates, make);
      if (rendered.ok) templateError ??= rendered.degraded;
      return rendered;
    };
    const attempt = { integrationKey: this.key, notification, facts, signal, render };
    const outcome = await this.sender.send(this.extendAttempt(attempt));
    if (outcome.kind === 'delivered') {
      const degraded = templateError ?? outcome.degraded;
      return degraded === undefined ? outcome : { ...outcome, degraded: excerpt(degraded, MAX_ERROR_LENGTH) };
    }
    const message = excerpt(redact(outcome.message, actionSecrets(notification)), MAX_ERROR_LENGTH);
    if (templateError === null) return { ...outcome, message };
    // Receivers often reject a fallback message because a value from the template is missing.
    return { ...outcome, message: `${message} (fallback message: ${excerpt(templateError, MAX_ERROR_LENGTH)})` };
  }
}

/** The message that replaces the templates for an acknowledgement or an end without data. Null: the templates are used. */
function builtInMessage(kind: Kind, facts: NotificationFacts): FallbackMessage | null {
  const form = ACKNOWLEDGED_AS[kind];
  if (form === 'data') return null;
  if (facts.state === 'unknown') return unknownMessage(facts);
  return facts.notification.acknowledgement === undefined || form === 'update' ? null : acknowledgedMessage(facts);
}

/** With them, anybody can acknowledge and silence the alerts. Some receivers repeat in an error what they got. */
function actionSecrets({ links, buttons }: Notification): string[] {
  return Object.values({ ...links, ...buttons }).map((text: string) => text.slice(text.lastIndexOf('/') + 1));
}

/** Builds an integration. `senders` must contain its kind. Throws if a file that it needs cannot be used. */
export function buildIntegration(
  receiver: string,
  integration: IntegrationConfig,
  context: IntegrationContext,
  senders: SenderFactories,
): Integration {
  const { kind, config } = integration;
  const sender = senders.get(kind);
  if (sender === undefined) throw new TypeError(`the sender of ${kind} was not imported`);
  if (sender.transport === 'other') {
    return new ConfiguredIntegration(
      receiver,
      integration,
      context,
      sender.create(config, context),
      (attempt) => attempt,
    );
  }
  // `integration-kinds.ts` checks that the settings of these kinds include them.
  const http = new IntegrationHttpClient(config as HttpSettings, context);
  return new ConfiguredIntegration(
    receiver,
    integration,
    context,
    sender.create(config),
    (attempt) => http.httpAttempt(attempt),
    () => http.close(),
  );
}
