import type { TemplateData } from './go-template-data';
import type { NotificationFacts } from './notification-facts';

/** The language of a receiver's templates. Handlebars is Tocsin only. */
export type TemplateLanguage = 'go' | 'handlebars';

export const TEMPLATE_LANGUAGES: readonly TemplateLanguage[] = ['go', 'handlebars'];

/** The templates of a configuration. */
export interface TemplateLibrary {
  readonly go: Templates;
  readonly handlebars: Templates;
}

/** Source: Alertmanager, `template.Template`. */
export interface Templates {
  /** Renders templates of the configuration for a notification. Their data are created once. `routeLabel` returns the route's
   *  labels; default: those of the notification. */
  of(facts: NotificationFacts, routeLabel?: RouteLabelOf): TemplateRun;
  /** Renders templates that are not in the configuration. They are not cached, and their run time is limited. */
  once(data: NotificationFacts | TemplateData): TemplateRun;
  /** The text of a template from the user's files. Undefined: it is built in, or does not exist. */
  ownText?(name: string): string | undefined;
}

/** Returns a label of the route; '' if the route does not have it. */
export type RouteLabelOf = (name: string) => Rendered;

/** `html`: values are escaped. */
export type TemplateForm = 'text' | 'html';

/** Renders templates with the data of one notification. */
export interface TemplateRun {
  /** Like Go's `text/template`. */
  text(source: string): Rendered;
  /** Like Go's `html/template`. */
  html(source: string): Rendered;
  /** The value of a template in `payload`, `details` or `fields`. Default: the text, read as YAML. */
  value?(source: string): RenderedValue;
}

export type RenderedValue =
  { readonly ok: true; readonly value: unknown } | { readonly ok: false; readonly error: string };

/** Errors begin with their position: `template: NAME:LINE:COL: …`. */
export type Rendered = { readonly ok: true; readonly text: string } | { readonly ok: false; readonly error: string };
