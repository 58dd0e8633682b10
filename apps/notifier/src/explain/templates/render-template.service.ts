import type { Clock } from '@tocsin/common/time/clock';
import type { Notification } from '../../notifications/integration';
import type { ActiveConfig } from '../../pipeline/active-config';
import { type ExampleGroup, exampleNotification, typicalGroups } from '../../receivers/templates/examples';
import { NotificationFacts } from '../../receivers/templates/notification-facts';
import { withHandlebars } from '../../receivers/templates/open-templates.loader';
import type { Rendered, TemplateLanguage, TemplateLibrary } from '../../receivers/templates/templates';

export interface TemplateRequest {
  readonly template: string;
  /** Null: the language of the receiver, or of `global` without one. */
  readonly language: TemplateLanguage | null;
  readonly type: 'text' | 'html';
  /** Whose name and language to use. Null: none. */
  readonly receiver: string | null;
  /** Null: an example. */
  readonly group: ExampleGroup | null;
}

/** A template with all that it needs, as plain data. */
export interface TemplatePreview {
  readonly template: string;
  readonly language: TemplateLanguage;
  readonly type: 'text' | 'html';
  readonly receiver: string;
  readonly externalUrl: string;
  readonly notification: Notification;
}

/** Renders templates like a receiver of the running configuration. They cannot see real alerts. */
export class RenderTemplateService {
  constructor(
    private readonly active: Pick<ActiveConfig, 'config'>,
    private readonly clock: Pick<Clock, 'nowMs'>,
    private readonly externalUrl: () => string,
    private readonly preview: { render(preview: TemplatePreview): Promise<Rendered> },
  ) {}

  async render(request: TemplateRequest): Promise<Rendered | 'unknown receiver'> {
    const { config } = this.active;
    const { template, type, group, receiver: name } = request;
    const receiver = config.receivers.find((one) => one.name === name);
    if (name !== null && receiver === undefined) return 'unknown receiver';
    const typical = typicalGroups('', '')[0]!.facts.notification;
    return this.preview.render({
      template,
      type,
      language: request.language ?? receiver?.templateLanguage ?? config.templateLanguage,
      receiver: name ?? 'receiver',
      externalUrl: this.externalUrl(),
      notification: group === null ? typical : exampleNotification(group, this.clock.nowMs()),
    });
  }
}

/** `library`: the templates that it can call. */
export async function renderPreview(library: TemplateLibrary, preview: TemplatePreview): Promise<Rendered> {
  const { template, language, type, receiver, externalUrl, notification } = preview;
  // Handlebars is only loaded at the start if a receiver uses it.
  const templates = language === 'go' ? library : await withHandlebars(library);
  return templates[language].once(new NotificationFacts(notification, receiver, externalUrl))[type](template);
}
