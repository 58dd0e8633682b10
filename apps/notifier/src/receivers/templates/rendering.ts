import { describeError } from '@tocsin/common/log/log';
import { escapeHtml } from '@tocsin/go/text/escape';
import { fallbackMessage, type FallbackMessage } from './fallback-message';
import type { NotificationFacts } from './notification-facts';
import { readYaml, renderValue } from './render-value';
import { redactTemplateError } from './template-errors';
import type { Rendered, TemplateForm, TemplateRun, Templates } from './templates';

/** What a setting is for, so that something built in can replace it: a part of the fallback message, the `color` of a message in a chat,
 *  or its `tone`: mentions, emojis, sounds and priorities. Addresses, names and links are never replaced. */
export type FallbackPart = keyof FallbackMessage | 'color' | 'tone';

const BLUE = '#439fe0';
const GREY = '#808080';

export type RenderResult<T> =
  /** `degraded`: why it is a fallback message; null: it is the configured one. */
  | { readonly ok: true; readonly message: T; readonly degraded: string | null }
  /** A fallback message is not possible either. */
  | { readonly ok: false; readonly error: string };

/** Creates a message with `make`. If that fails, usually because of a template, a fallback message is created, so that the alert is
 *  notified and the error is seen. `builtIn`: the text to use in place of the templates. */
export function renderMessage<T>(
  facts: NotificationFacts,
  templates: Templates,
  make: (rendering: Rendering) => T,
  builtIn: FallbackMessage | null = null,
): RenderResult<T> {
  // The data of templates are expensive for many alerts, so they are created at their first use.
  let created: TemplateRun | undefined;
  const run = (): TemplateRun => (created ??= runOrFailing(templates, facts));
  const makeWith = (fallback: FallbackMessage | null, degraded: string | null): RenderResult<T> => {
    try {
      return { ok: true, message: make(new Rendering(facts, fallback, run)), degraded };
    } catch (error) {
      return { ok: false, error: describeError(error) };
    }
  };
  const fallBack = (reason: string): RenderResult<T> => makeWith(fallbackMessage(facts, reason), reason);
  if (builtIn !== null) return makeWith(builtIn, null);
  if (facts.notification.useFallback) return fallBack('several attempts did not finish');
  const configured = makeWith(null, null);
  return configured.ok ? configured : fallBack(configured.error);
}

/** If the data cannot be created, that is the error of each template. */
function runOrFailing(templates: Templates, facts: NotificationFacts): TemplateRun {
  try {
    return templates.of(facts);
  } catch (error) {
    const fail = (): Rendered => ({ ok: false, error: `cannot create the template data: ${describeError(error)}` });
    return { text: fail, html: fail };
  }
}

/** Renders the templates of a message. A template error throws, and so ends the creation of the message: see `renderMessage`. */
export class Rendering {
  constructor(
    readonly facts: NotificationFacts,
    /** Null unless built-in text replaces the templates: see `fallback-message.ts`. */
    readonly fallback: FallbackMessage | null,
    private readonly run: () => TemplateRun,
  ) {}

  /** `part` replaces the template in a fallback message. Without it, a template that fails there gives ''. */
  text(source: string, part?: FallbackPart): string {
    return this.builtIn(part) ?? this.optional(source, 'text');
  }

  /** As `text`, with values escaped for HTML. */
  html(source: string, part?: FallbackPart): string {
    const builtIn = this.builtIn(part);
    return builtIn === undefined ? this.optional(source, 'html') : escapeHtml(builtIn);
  }

  /** What replaces a setting. Undefined: nothing. */
  builtIn(part: FallbackPart | undefined): string | undefined {
    const { facts } = this;
    if (part === 'tone') return facts.hasConfiguredTone ? undefined : '';
    if (part === 'color') return facts.isTaken ? BLUE : facts.state === 'unknown' ? GREY : undefined;
    return part && this.fallback?.[part];
  }

  /** For a setting without which nothing can be sent, such as a URL. `what` is its name in the error message. */
  required(source: string, what: string): string {
    return this.render(source, 'text', (error) => `failed to template ${what}: ${error}`);
  }

  /** As `required`. Errors do not show the template. */
  secret(source: string, what: string): string {
    return this.render(source, 'text', (error) => `failed to template ${what}: ${redactTemplateError(error)}`);
  }

  /** Renders the templates within a configured value, see `renderValue`. Undefined if one fails in a fallback message. */
  value(configured: unknown): unknown {
    return this.orOmitted(() => this.renderConfigured(configured));
  }

  /** Renders like `value`, but throws even in a fallback message. `what` is the setting's name in the error message. */
  requiredValue(configured: unknown, what: string): unknown {
    try {
      return this.renderConfigured(configured);
    } catch (error) {
      throw new Error(`failed to template ${what}`, { cause: error });
    }
  }

  private renderConfigured(configured: unknown): unknown {
    const text = (source: string): string => this.render(source, 'text');
    const note = this.facts.acknowledgement;
    // YAML would read `Acknowledged by bob: looking` as a map.
    const inBrackets = (): string => note.replace(/: ([^;]*)/g, ' ($1)').replace(/:\s/g, ', ');
    const yaml = (source: string): string => (note === '' ? text(source) : text(source).replaceAll(note, inBrackets));
    const valueOf = (source: string): unknown => {
      const result = this.run().value?.(source) ?? { ok: true, value: readYaml(yaml(source)) };
      if (!result.ok) throw new Error(result.error);
      return result.value;
    };
    return renderValue(configured, text, valueOf);
  }

  private optional(source: string, form: TemplateForm): string {
    return source.includes('{{') ? (this.orOmitted(() => this.render(source, form)) ?? '') : source;
  }

  /** In a fallback message, what fails is undefined. */
  private orOmitted<T>(render: () => T): T | undefined {
    if (this.fallback === null) return render();
    // These templates may be why earlier attempts did not finish.
    if (this.facts.notification.useFallback) return undefined;
    try {
      return render();
    } catch {
      return undefined;
    }
  }

  private render(source: string, form: TemplateForm, shown = (error: string) => error): string {
    if (!source.includes('{{')) return source;
    const result = this.run()[form](source);
    if (!result.ok) throw new Error(shown(result.error));
    return result.text;
  }
}
