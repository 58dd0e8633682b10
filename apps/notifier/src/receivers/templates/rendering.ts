import { reasonOf } from '@tocsin/common/log/log';
import { escapeHtml } from '@tocsin/go/text/escape';
import { fallbackMessage, type FallbackMessage } from './fallback-message';
import { type NotificationFacts } from './notification-facts';
import { readYaml, renderValue } from './render-value';
import { redactTemplateError } from './template-errors';
import { type Rendered, type RenderedValue, type TemplateRun, type Templates } from './templates';

/** The part of the fallback message that replaces a template. */
export type FallbackPart = keyof FallbackMessage;

/** Renders the templates of a message. A template error ends the creation of the message, see `renderMessage`. */
export interface Rendering {
  readonly facts: NotificationFacts;
  /** Null unless built-in text replaces the templates: in a fallback message, and in those of `own-news.ts`. */
  readonly fallback: FallbackMessage | null;
  /** `part` replaces the template in a fallback message. Without it, a template that fails gives ''. */
  text(source: string, part?: FallbackPart): string;
  /** As `text`, with values escaped for HTML. */
  html(source: string, part?: FallbackPart): string;
  /** For a setting without which nothing can be sent, such as a URL. `what` is its name in the error message. */
  required(source: string, what: string): string;
  /** As `required`. Errors do not show the template. */
  secret(source: string, what: string): string;
  /** Renders the templates within a configured value, see `renderValue`. Undefined if one fails in a fallback message. */
  value(configured: unknown): unknown;
}

export type RenderResult<T> =
  /** `degraded`: why it is a fallback message; null: it is the configured one. */
  | { readonly ok: true; readonly message: T; readonly degraded: string | null }
  /** A fallback message is not possible either. */
  | { readonly ok: false; readonly error: string };

/** Creates a message with `make`. If that fails, usually because of a template, a fallback message is created, so that the alert is
 *  notified and the error is seen. */
export function renderMessage<T>(
  facts: NotificationFacts,
  templates: Templates,
  make: (rendering: Rendering) => T,
): RenderResult<T> {
  const run = lazyRun(() => templates.of(facts));
  if (facts.notification.useFallback) return renderFallback(facts, run, make, 'several attempts did not finish');
  try {
    return { ok: true, message: make(new ConfiguredRendering(facts, run)), degraded: null };
  } catch (error) {
    return renderFallback(facts, run, make, reasonOf(error));
  }
}

/** Creates a message with `make`, and with `builtIn` in place of its templates. */
export function renderBuiltIn<T>(
  builtIn: FallbackMessage,
  facts: NotificationFacts,
  templates: Templates,
  make: (rendering: Rendering) => T,
): RenderResult<T> {
  const run = lazyRun(() => templates.of(facts));
  try {
    return { ok: true, message: make(new FallbackRendering(facts, run, builtIn)), degraded: null };
  } catch (error) {
    return { ok: false, error: reasonOf(error) };
  }
}

function renderFallback<T>(
  facts: NotificationFacts,
  run: LazyRun,
  make: (rendering: Rendering) => T,
  reason: string,
): RenderResult<T> {
  const rendering = new FallbackRendering(facts, run, fallbackMessage(facts, reason));
  try {
    return { ok: true, message: make(rendering), degraded: reason };
  } catch (error) {
    return { ok: false, error: reasonOf(error) };
  }
}

type LazyRun = Required<TemplateRun>;

/** Creates the data of templates at the first use, because they are expensive for many alerts. An error counts as a template
 *  error. */
function lazyRun(create: () => TemplateRun): LazyRun {
  let created: TemplateRun | Rendered | undefined;
  const createOnce = (): TemplateRun | Rendered => {
    try {
      return create();
    } catch (error) {
      return { ok: false, error: `cannot create the template data: ${reasonOf(error)}` };
    }
  };
  const render = (form: 'text' | 'html', source: string): Rendered => {
    created ??= createOnce();
    return 'ok' in created ? created : created[form](source);
  };
  const value = (source: string): RenderedValue => {
    created ??= createOnce();
    if (!('ok' in created) && created.value) return created.value(source);
    const text = source.includes('{{') ? render('text', source) : ({ ok: true, text: source } as const);
    return text.ok ? { ok: true, value: readYaml(text.text) } : text;
  };
  return { text: (source) => render('text', source), html: (source) => render('html', source), value };
}

class ConfiguredRendering implements Rendering {
  readonly fallback = null;

  constructor(
    readonly facts: NotificationFacts,
    private readonly run: LazyRun,
  ) {}

  text(source: string): string {
    return rendered(source, (template) => this.run.text(template));
  }

  html(source: string): string {
    return rendered(source, (template) => this.run.html(template));
  }

  required(source: string, what: string): string {
    return requiredText(source, what, this.run);
  }

  secret(source: string, what: string): string {
    return requiredText(source, what, this.run, redactTemplateError);
  }

  value(configured: unknown): unknown {
    return configuredValue(configured, this.run);
  }
}

class FallbackRendering implements Rendering {
  constructor(
    readonly facts: NotificationFacts,
    private readonly run: LazyRun,
    readonly fallback: FallbackMessage,
  ) {}

  text(source: string, part?: FallbackPart): string {
    return (part && this.fallback[part]) ?? this.orEmpty(source, (template) => this.run.text(template));
  }

  html(source: string, part?: FallbackPart): string {
    const builtIn = part && this.fallback[part];
    return builtIn === undefined ? this.orEmpty(source, (template) => this.run.html(template)) : escapeHtml(builtIn);
  }

  required(source: string, what: string): string {
    return requiredText(source, what, this.run);
  }

  secret(source: string, what: string): string {
    return requiredText(source, what, this.run, redactTemplateError);
  }

  value(configured: unknown): unknown {
    if (this.facts.notification.useFallback) return undefined;
    try {
      return configuredValue(configured, this.run);
    } catch {
      return undefined;
    }
  }

  private orEmpty(source: string, render: (source: string) => Rendered): string {
    if (!source.includes('{{')) return source;
    // These templates may be why earlier attempts did not finish.
    if (this.facts.notification.useFallback) return '';
    const result = render(source);
    return result.ok ? result.text : '';
  }
}

function configuredValue(configured: unknown, run: LazyRun): unknown {
  return renderValue(
    configured,
    (key) => rendered(key, (template) => run.text(template)),
    (source) => {
      const result = run.value(source);
      if (!result.ok) throw new Error(result.error);
      return result.value;
    },
  );
}

function requiredText(source: string, what: string, run: TemplateRun, shown = (error: string) => error): string {
  if (!source.includes('{{')) return source;
  const result = run.text(source);
  if (!result.ok) throw new Error(`failed to template ${what}: ${shown(result.error)}`);
  return result.text;
}

function rendered(source: string, render: (source: string) => Rendered): string {
  if (!source.includes('{{')) return source;
  const result = render(source);
  if (!result.ok) throw new Error(result.error);
  return result.text;
}
