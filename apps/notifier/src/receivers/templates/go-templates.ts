import { memoize } from '@tocsin/common/collections';
import { machineClock } from '@tocsin/common/time/clock';
import { printNode } from '@tocsin/go-template/ast';
import { Budget, type Limits } from '@tocsin/go-template/budget';
import { createAlertmanagerFunctions } from '@tocsin/go-template/functions/alertmanager-functions';
import { htmlEscaper } from '@tocsin/go-template/html/html-escaper';
import {
  type CompileResult,
  DEFAULT_LIMITS,
  TemplateSet,
  type TemplateSetOptions,
} from '@tocsin/go-template/template-set';
import { FunctionFailure, type Value } from '@tocsin/go-template/value';
import { toFailure } from '@tocsin/go/failure';
import { instantFromMs } from '@tocsin/go/time/instant';
import { LOCAL } from '@tocsin/go/time/zone';
import { type Labels, labelValue } from '@tocsin/labels/label-set';
import { DEFAULT_TEMPLATES } from './default-templates';
import { toGoTemplateValue, toTemplateData, type TemplateData } from './go-template-data';
import { NotificationFacts } from './notification-facts';
import {
  type Rendered,
  type RouteLabelLookup,
  type TemplateLibrary,
  type TemplateRun,
  type Templates,
  toRenderFailure,
} from './templates';

/** The size of the compiled template cache. It needs a bound because templated URLs in files can change at any time. */
const MAX_COMPILED = 5_000;

/** The lower execution limit for templates from API clients, which must not delay notifications. */
const UNTRUSTED: Limits = { ...DEFAULT_LIMITS, maxSteps: 500_000 };

/** Go templates with the functions and built-in templates of Alertmanager. */
export class GoTemplates implements Templates {
  private readonly text: CompiledTemplates;
  private readonly html: CompiledTemplates;
  /** Looks up the route labels of the notification that is being rendered. */
  private routeLabel: RouteLabelLookup = () => NO_LABEL;

  constructor(nowMs: () => number) {
    const functions = createAlertmanagerFunctions({
      now: () => instantFromMs(nowMs(), LOCAL),
      routeLabel: (name) => {
        const rendered = this.routeLabel(name);
        return rendered.ok ? rendered.text : new FunctionFailure(rendered.error);
      },
    });
    this.text = new CompiledTemplates({ functions, missingKey: 'zero' });
    this.html = new CompiledTemplates({ functions, missingKey: 'zero', escaper: htmlEscaper });
  }

  /**
   * Adds the templates of a file, which replace existing ones with the same name. Returns the error if the file is
   * invalid.
   */
  add(name: string, text: string): string | null {
    return this.text.set.add(name, text)?.message ?? this.html.set.add(name, text)?.message ?? null;
  }

  of(facts: NotificationFacts, routeLabel: RouteLabelLookup = labelsIn(facts.notification.routeLabels)): TemplateRun {
    const data = toGoTemplateValue(toTemplateData(facts));
    return {
      text: (source) => this.render(this.text.get(source), data, routeLabel),
      html: (source) => this.render(this.html.get(source), data, routeLabel),
    };
  }

  once(input: NotificationFacts | TemplateData): TemplateRun {
    const fields = input instanceof NotificationFacts ? toTemplateData(input) : input;
    const data = toGoTemplateValue(fields);
    const routeLabel = labelsIn(fields.routeLabels);
    return {
      text: (source) => this.render(this.text.set.compile(source), data, routeLabel, new Budget(UNTRUSTED)),
      html: (source) => this.render(this.html.set.compile(source), data, routeLabel, new Budget(UNTRUSTED)),
    };
  }

  ownText(name: string): string | undefined {
    const tree = this.text.set.tree(name);
    return tree === undefined || tree.source.text === DEFAULT_TEMPLATES ? undefined : printNode(tree.root);
  }

  private render(compiled: CompileResult, data: Value, routeLabel: RouteLabelLookup, budget?: Budget): Rendered {
    if (!compiled.ok) return toFailure(compiled.error.message);
    // A route label can itself be a template, so this method is reentrant and must restore the previous lookup.
    const previous = this.routeLabel;
    this.routeLabel = routeLabel;
    try {
      const executed = compiled.template.execute(data, budget);
      return executed.ok ? executed : toRenderFailure(executed.error.message, executed.error.bug);
    } finally {
      this.routeLabel = previous;
    }
  }
}

class CompiledTemplates {
  readonly get = memoize(MAX_COMPILED, (source: string) => this.set.compile(source));
  private opened: TemplateSet | null = null;

  constructor(private readonly options: TemplateSetOptions) {}

  /**
   * The template set. It is created lazily, because parsing the built-in templates slows down checking a small file.
   */
  get set(): TemplateSet {
    if (this.opened !== null) return this.opened;
    const set = new TemplateSet(this.options);
    const error = set.add('default.tmpl', DEFAULT_TEMPLATES);
    if (error !== null) throw new Error(error.message);
    return (this.opened = set);
  }
}

const NO_LABEL: Rendered = { ok: true, text: '' };

/** Creates a lookup for a notification's route labels, which are already rendered. */
function labelsIn(routeLabels: Labels): RouteLabelLookup {
  return (name) => ({ ok: true, text: labelValue(routeLabels, name) ?? '' });
}

/** A stand-in whose templates always fail. It avoids loading Handlebars for configurations that don't use it. */
export const NO_HANDLEBARS: Templates = {
  of: () => ({ text: () => NOT_LOADED, html: () => NOT_LOADED }),
  once: () => ({ text: () => NOT_LOADED, html: () => NOT_LOADED }),
};
const NOT_LOADED = toFailure('handlebars: not loaded');

let builtIn: TemplateLibrary | undefined;

/** Returns a shared library with only the built-in Go templates. Handlebars isn't loaded. */
export function getBuiltInTemplates(): TemplateLibrary {
  return (builtIn ??= { go: new GoTemplates(() => machineClock.nowMs()), handlebars: NO_HANDLEBARS });
}
