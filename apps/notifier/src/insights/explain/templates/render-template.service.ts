import { Injectable } from '@nestjs/common';
import { Clock } from '@tocsin/common/time/clock';
import { ActiveConfig } from '../../../config/active-config';
import { ServerUrls } from '../../../addresses/server-urls';
import { type ExampleGroup, toExampleNotification, listTypicalGroups } from '../../../receivers/templates/examples';
import type { Rendered, TemplateLanguage } from '../../../receivers/templates/templates';
import { PreviewClient } from '../preview.client';

/** A request to render one template for example alerts. */
export interface TemplateRequest {
  readonly template: string;
  /** If null, the receiver's template language applies, or the global one if there is no receiver. */
  readonly language: TemplateLanguage | null;
  readonly type: 'text' | 'html';
  /** The receiver whose name and template language to use, if any. */
  readonly receiver: string | null;
  /** The alerts to render, or null for a built-in example. */
  readonly group: ExampleGroup | null;
}

/** Renders templates as a receiver of the running configuration would. The templates have no access to real alerts. */
@Injectable()
export class RenderTemplateService {
  constructor(
    private readonly active: ActiveConfig,
    private readonly preview: PreviewClient,
    private readonly urls: ServerUrls,
    private readonly clock: Clock,
  ) {}

  async render(request: TemplateRequest): Promise<Rendered | 'unknown receiver'> {
    const { config } = this.active;
    const { template, type, group, receiver: name } = request;
    const receiver = config.receivers.find((one) => one.name === name);
    if (name !== null && receiver === undefined) return 'unknown receiver';
    const typical = listTypicalGroups('', '')[0]!.facts.notification;
    return this.preview.render({
      template,
      type,
      language: request.language ?? receiver?.templateLanguage ?? config.templateLanguage,
      receiver: name ?? 'receiver',
      externalUrl: this.urls.external,
      notification: group === null ? typical : toExampleNotification(group, this.clock.nowMs()),
    });
  }
}
