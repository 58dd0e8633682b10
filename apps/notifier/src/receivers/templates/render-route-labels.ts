import { toFailure } from '@tocsin/go/failure';
import { type Labels, createLabels, labelValue } from '@tocsin/labels/label-set';
import type { NotificationFacts } from './notification-facts';
import type { Rendered, Templates } from './templates';

/** The result of rendering a route's labels, with an error for each template that failed. */
interface RenderedLabels {
  /** The labels that rendered successfully. */
  readonly labels: Labels;
  readonly failed: readonly { readonly name: string; readonly error: string }[];
}

/**
 * Renders the templates in a route's labels, each only once. A label's template can refer to other labels with the
 * `routeLabels` function. Source: Alertmanager, `template.RouteLabelRenderer`.
 */
export function renderRouteLabels(labels: Labels, facts: NotificationFacts, templates: Templates): RenderedLabels {
  const finished = new Map<string, Rendered>();
  const inProgress: string[] = [];
  const render = (name: string): Rendered => {
    const source = labelValue(labels, name) ?? '';
    const previous = finished.get(name);
    if (previous !== undefined) return previous;
    if (inProgress.includes(name)) {
      return toFailure(`route label cycle detected: ${[...inProgress, name].join(' -> ')}`);
    }
    inProgress.push(name);
    const result = templates.of(facts, render).text(source);
    inProgress.pop();
    if (result.ok) finished.set(name, result);
    return result;
  };
  const rendered = Object.keys(labels).map((name) => ({ name, result: render(name) }));
  return {
    labels: createLabels(rendered.flatMap(({ name, result }) => (result.ok ? [[name, result.text] as const] : []))),
    failed: rendered.flatMap(({ name, result }) => (result.ok ? [] : [{ name, error: result.error }])),
  };
}

/** Returns whether any label value contains a template. */
export function haveTemplates(labels: Labels): boolean {
  return Object.values(labels).some((value) => value.includes('{{'));
}
