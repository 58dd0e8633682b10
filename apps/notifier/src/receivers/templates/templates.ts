import { isBug } from '@tocsin/common/log/stack';
import type { Failure, Result } from '@tocsin/go/failure';
import type { TemplateData } from './go-template-data';
import type { Markup } from './markup';
import type { Message } from './message';
import type { NotificationFacts } from './notification-facts';
import type { MessageSize } from './shorten-message';

/** The language of a receiver's templates. Handlebars is Tocsin only. */
export type TemplateLanguage = 'go' | 'handlebars';

export const TEMPLATE_LANGUAGES: readonly TemplateLanguage[] = ['go', 'handlebars'];

/** The compiled templates of a configuration, for each template language. */
export interface TemplateLibrary {
  readonly go: Templates;
  readonly handlebars: Templates;
}

/** A template engine with the built-in and user-defined templates. Source: Alertmanager, `template.Template`. */
export interface Templates {
  /**
   * Prepares the template data of a notification once, for rendering configured templates. `routeLabel` looks up route
   * labels, and defaults to those of the notification.
   */
  of(facts: NotificationFacts, routeLabel?: RouteLabelLookup): TemplateRun;
  /** Renders templates that are not in the configuration. They are not cached, and their run time is limited. */
  once(data: NotificationFacts | TemplateData): TemplateRun;
  /** Returns the source of a template from the user's files. Undefined if it is built in or doesn't exist. */
  ownText?(name: string): string | undefined;
}

/** A function that returns the rendered value of a route label, or '' if the route doesn't have that label. */
export type RouteLabelLookup = (name: string) => Rendered;

/** The output format of a template. With `html`, inserted values are escaped. */
export type TemplateForm = 'text' | 'html';

/** What a field of a service needs of Tocsin's message. Go templates ignore it. */
export interface MessageFormat {
  /** Default: plain text, or HTML in an HTML template. */
  readonly markup?: Markup;
  /** Maximum length in the unit of `cut`. By default, there is none. */
  readonly max?: number;
  /** Default: `truncateRunes`, so `max` is a number of characters. */
  readonly cut?: (text: string, max: number) => string;
  /** How much is shown if there is room. Default: `CHAT_SIZE`. */
  readonly size?: MessageSize;
  /** Replaces parts of the message, such as the actions that a service shows as buttons. */
  readonly overrides?: Partial<Message>;
}

/** Renders templates with the data of one notification. */
export interface TemplateRun {
  /** Like Go's `text/template`. */
  text(source: string, format?: MessageFormat): Rendered;
  /** Like Go's `html/template`. */
  html(source: string, format?: MessageFormat): Rendered;
  /**
   * Renders a template in `payload`, `details`, or `fields` to a typed value. If an engine lacks this method or
   * it returns null, the rendered text is parsed as YAML.
   */
  value?(source: string): RenderedValue | null;
}

/** The typed result of a template, such as a number or a map, or the template's error. */
type RenderedValue = Result<{ value: unknown }>;

/** A rendered template, or an error that starts with its position, such as `template: NAME:LINE:COL: …`. */
export type Rendered = Result<
  {
    text: string;
    /** Set if the template knows the state only from `message`, so it can't report missing data as resolved. */
    describesEveryState?: true;
  },
  RenderFailure
>;

/** Why a template or message couldn't be rendered. */
export interface RenderFailure extends Failure {
  /** The error for the log, if the mistake is in Tocsin rather than in the template. */
  readonly bug?: unknown;
  /** Set if a Handlebars template has exceeded a limit, so that a shorter message may work. */
  readonly isOverLimit?: true;
}

/** Returns the failure for a caught error. `reason` is what the user sees. */
export function toRenderFailure(reason: string, error: unknown): RenderFailure {
  return { ok: false, error: reason, ...(isBug(error) && { bug: error }) };
}
