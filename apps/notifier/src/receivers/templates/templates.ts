import type { Result, TextResult } from '@tocsin/go/failure';
import type { TemplateData } from './go-template-data';
import type { NotificationFacts } from './notification-facts';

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

/** Renders templates with the data of one notification. */
export interface TemplateRun {
  /** Like Go's `text/template`. */
  text(source: string): Rendered;
  /** Like Go's `html/template`. */
  html(source: string): Rendered;
  /**
   * Renders a template in `payload`, `details`, or `fields` to a typed value. If an engine lacks this method or
   * it returns null, the rendered text is parsed as YAML.
   */
  value?(source: string): RenderedValue | null;
}

/** The typed result of a template, such as a number or a map, or the template's error. */
type RenderedValue = Result<{ value: unknown }>;

/** A rendered template, or an error that starts with its position, such as `template: NAME:LINE:COL: …`. */
export type Rendered = TextResult;
