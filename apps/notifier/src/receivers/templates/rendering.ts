import { getOrAdd } from '@tocsin/common/collections';
import { describeError } from '@tocsin/common/log/log';
import { formatStack, UnexpectedError } from '@tocsin/common/log/stack';
import { escapeHtml } from '@tocsin/go/text/escape';
import { getMessage } from './compose-message';
import { type Layout, type MessageLine, type TextSetting, toSource } from './default-text';
import { buildFallbackMessage, type FallbackMessage, UNFINISHED_REASON } from './fallback-message';
import type { Message } from './message';
import { COLORS, getsMessage, isLayout, MESSAGE_LINES, type MessageEngines } from './message-parts';
import type { NotificationFacts } from './notification-facts';
import { readYaml, renderValue } from './render-value';
import { redactTemplateError } from './template-errors';
import {
  type MessageFormat,
  type Rendered,
  type RenderFailure,
  type TemplateForm,
  type TemplateLibrary,
  type TemplateRun,
  type Templates,
  toRenderFailure,
} from './templates';

/**
 * The role that a setting plays in a message. The role decides which built-in value can replace the setting's template:
 * the subject, body, or details of the fallback message, the `color` of a chat message, or its `tone` (mentions,
 * emojis, sounds, and priorities). Addresses, names, and links have no role and are never replaced.
 */
export type MessageFieldRole = keyof FallbackMessage | 'color' | 'tone';

/** The text of a setting, and where it comes from. See `Rendering.choose`. */
export interface ChosenText {
  /**
   * A `layout` or `line` of Tocsin's message, the setting's `template`, or `built-in` text such as the fallback message.
   * Lines and built-in text are plain and unescaped. The others are already in the service's markup.
   */
  readonly origin: 'layout' | 'line' | 'template' | 'built-in';
  readonly text: string;
}

/** Returns whether a text has to be escaped before it goes into markup. */
export function needsEscaping({ origin }: ChosenText): boolean {
  return origin === 'line' || origin === 'built-in';
}

/** A rendered message, or the error if not even the fallback message could be built. */
export type RenderResult<T> =
  /** `fallbackReason` is the error that caused a fallback message, or null if the configured templates worked. */
  | { readonly ok: true; readonly message: T; readonly fallbackReason: string | null; readonly bug?: unknown }
  /** Even the fallback message failed. */
  | RenderFailure;

/**
 * Builds a message with `make`. If that throws, usually because of a template, it builds a fallback message instead, so
 * that both the alert and the error reach someone. If `builtIn` is given, it replaces the templates from the start.
 * Tocsin's own message needs a `library` in which Handlebars is loaded.
 */
export function renderMessage<T>(
  facts: NotificationFacts,
  templates: Templates,
  make: (rendering: Rendering) => T,
  builtIn: FallbackMessage | null = null,
  library?: TemplateLibrary,
): RenderResult<T> {
  const { useFallback, shiftMessage } = facts.notification;
  // Preparing the template data is expensive for large groups, so it only happens when the first template needs it.
  const runs = new Map<Templates, TemplateRun>();
  const run = (engine = templates): TemplateRun => getOrAdd(runs, engine, () => runOrFailing(engine, facts));
  const makeWith = (fallback: FallbackMessage | null, fallbackReason: string | null): RenderResult<T> => {
    const mayLayOut = fallbackReason === null && !useFallback && shiftMessage === undefined;
    const engines = mayLayOut && library ? { ...library, own: templates } : null;
    try {
      return { ok: true, message: make(new Rendering(facts, fallback, run, engines)), fallbackReason };
    } catch (error) {
      return toRenderFailure(describeError(error), error);
    }
  };
  const fallBack = (reason: string) => makeWith(builtIn ?? buildFallbackMessage(facts, reason), reason);
  if (useFallback && builtIn === null) return fallBack(UNFINISHED_REASON);
  const configured = makeWith(builtIn, null);
  return configured.ok ? configured : { bug: configured.bug, ...fallBack(configured.error) };
}

/** Returns the error to throw for a failed template. It keeps the stack of a bug. */
function toError({ error, bug }: RenderFailure): Error {
  return bug === undefined ? new Error(error) : new UnexpectedError(error, formatStack(bug));
}

/** Prepares the template data. If that throws, the returned renderer fails every template with that error. */
function runOrFailing(templates: Templates, facts: NotificationFacts): TemplateRun {
  try {
    return templates.of(facts);
  } catch (error) {
    const fail = (): Rendered => toRenderFailure(`cannot create the template data: ${describeError(error)}`, error);
    return { text: fail, html: fail };
  }
}

/**
 * Renders the templates of one message. A template error throws, which makes `renderMessage` start over and build a
 * fallback message.
 */
export class Rendering {
  constructor(
    readonly facts: NotificationFacts,
    /** Null unless built-in text replaces the templates: see `fallback-message.ts`. */
    readonly fallback: FallbackMessage | null,
    private readonly run: (engine?: Templates) => TemplateRun,
    /** Null if Tocsin's message isn't available, as after a template has failed. */
    private readonly engines: MessageEngines | null = null,
  ) {}

  /**
   * Decides which text a setting gets, and renders it. The first rule that applies wins.
   *
   * Throws if a layout or template fails, except that a failing template gives '' in a fallback message.
   */
  choose(
    setting: TextSetting,
    role?: MessageFieldRole,
    format?: MessageFormat,
    form: TemplateForm = 'text',
  ): ChosenText {
    const source = toSource(setting);
    const mayUseMessage = role !== 'tone';

    // 1. Tocsin's message, if the user has left the setting out and this recipient gets the message.
    if (mayUseMessage && typeof setting !== 'string' && this.getsMessage(setting)) {
      return this.renderPart(setting.part, form, format);
    }

    // 2. A template that is based on `message`. It also suits an acknowledgement or a timeout, so it isn't replaced.
    const kept =
      mayUseMessage && this.fallback !== null ? this.renderIfBasedOnMessage(source, form, format) : undefined;
    if (kept !== undefined) return { origin: 'template', text: kept };

    // 3. Built-in text, if a template has failed, or if one that expects firing or resolved alerts would mislead.
    const builtIn = this.builtIn(role);
    if (builtIn !== undefined) return { origin: 'built-in', text: builtIn };

    // 4. The user's template, or else the default Go template.
    return { origin: 'template', text: this.optional(source, form, format) };
  }

  /** Returns the text that `choose` gives a setting, and throws in the same cases. */
  text(setting: TextSetting, role?: MessageFieldRole, format?: MessageFormat): string {
    return this.choose(setting, role, format).text;
  }

  /** As `text`, with values escaped for HTML. */
  html(setting: TextSetting, role?: MessageFieldRole, format?: MessageFormat): string {
    const chosen = this.choose(setting, role, format, 'html');
    return needsEscaping(chosen) ? escapeHtml(chosen.text) : chosen.text;
  }

  /** Returns whether the user has left a setting out, and this recipient gets Tocsin's message for it. */
  getsMessage(setting: TextSetting): boolean {
    return (
      typeof setting !== 'string' &&
      this.engines !== null &&
      getsMessage(setting, this.facts.notification.isForPerson === true, this.engines)
    );
  }

  /** Returns the color of Tocsin's message if the title or the body comes from it, or else the color of the state. */
  color(title: TextSetting, body: TextSetting): Message['color'] {
    return this.getsMessage(title) || this.getsMessage(body) ? getMessage(this.facts).color : this.facts.color;
  }

  /** Renders a part of Tocsin's message. Throws if its layout fails. */
  private renderPart(part: Layout | MessageLine, form: TemplateForm, format?: MessageFormat): ChosenText {
    if (!isLayout(part)) {
      const message = { ...getMessage(this.facts), ...format?.overrides };
      return { origin: 'line', text: MESSAGE_LINES[part](message, this.facts) };
    }
    const result = this.run(this.engines?.handlebars)[form](`{{> tocsin.${part}}}`, format);
    if (!result.ok) throw toError(result);
    return { origin: 'layout', text: result.text };
  }

  /** Renders a Handlebars template that reads the state only from `message`. Undefined for others, or if it fails. */
  private renderIfBasedOnMessage(source: string, form: TemplateForm, format?: MessageFormat): string | undefined {
    if (this.engines === null || this.engines.own !== this.engines.handlebars) return undefined;
    const result = this.run()[form](source, format);
    return result.ok && result.describesEveryState ? result.text : undefined;
  }

  /** Returns the built-in value that replaces a setting with this role, or undefined if its template applies. */
  private builtIn(role: MessageFieldRole | undefined): string | undefined {
    const { facts } = this;
    if (role === 'tone') return facts.hasConfiguredTone ? undefined : '';
    if (role === 'color' && facts.notification.shiftMessage !== undefined) return COLORS.blue;
    if (role === 'color')
      return facts.isFullyAcknowledged ? COLORS.blue : facts.state === 'unknown' ? COLORS.gray : undefined;
    return role && this.fallback?.[role];
  }

  /** Renders an essential setting such as a URL. It throws even in a fallback message, naming the setting as `what`. */
  required(source: string, what: string): string {
    return this.render(source, 'text', {}, (error) => `failed to template ${what}: ${error}`);
  }

  /** Renders like `required`, but keeps the template's text out of error messages. */
  secret(source: string, what: string): string {
    return this.render(source, 'text', {}, (error) => `failed to template ${what}: ${redactTemplateError(error)}`);
  }

  /**
   * Renders the templates within a configured value, see `renderValue`. Undefined if one fails in a fallback message.
   */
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
    // The output is parsed as YAML, which would read `Acknowledged by bob: looking` as a map. Rewrite that note as
    // `Acknowledged by bob (looking)`.
    const inBrackets = (): string => note.replace(/: ([^;]*)/g, ' ($1)').replace(/:\s/g, ', ');
    const yaml = (source: string): string => (note === '' ? text(source) : text(source).replaceAll(note, inBrackets));
    const valueOf = (source: string): unknown => {
      const result = this.run().value?.(source) ?? { ok: true, value: readYaml(yaml(source)) };
      if (!result.ok) throw toError(result);
      return result.value;
    };
    return renderValue(configured, text, valueOf);
  }

  private optional(source: string, form: TemplateForm, format?: MessageFormat): string {
    return source.includes('{{') ? (this.orOmitted(() => this.render(source, form, format)) ?? '') : source;
  }

  /** Runs `render`. In a fallback message, it returns undefined instead of throwing. */
  private orOmitted<T>(render: () => T): T | undefined {
    if (this.fallback === null) return render();
    // Earlier delivery attempts never finished, possibly because of these templates, so don't run them again.
    if (this.facts.notification.useFallback) return undefined;
    try {
      return render();
    } catch {
      return undefined;
    }
  }

  private render(source: string, form: TemplateForm, format?: MessageFormat, shown = (error: string) => error): string {
    if (!source.includes('{{')) return source;
    const result = this.run()[form](source, format);
    if (!result.ok) throw toError({ ...result, error: shown(result.error) });
    return result.text;
  }
}
