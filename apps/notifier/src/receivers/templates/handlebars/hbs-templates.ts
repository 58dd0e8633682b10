import { memoize } from '@tocsin/common/collections';
import { listCauses } from '@tocsin/common/log/stack';
import { toFailure } from '@tocsin/go/failure';
import Handlebars from 'handlebars';
import { toNotificationFacts } from '../examples';
import type { TemplateData } from '../go-template-data';
import { getBuiltInTemplates } from '../go-templates';
import { HTML, PLAIN } from '../markup';
import { NotificationFacts } from '../notification-facts';
import { readJsonValue } from '../render-value';
import {
  type MessageFormat,
  type Rendered,
  type TemplateForm,
  type TemplateRun,
  type Templates,
  toRenderFailure,
} from '../templates';
import { type HbsData, toHbsData } from './hbs-data';
import { type HbsPartial, toHandlebarsSource, WEBHOOK_PAYLOAD } from './hbs-defaults';
import {
  wrapHelper,
  hbsErrorText,
  HbsExecution,
  limitBlocks,
  preferSection,
  syntaxLimitError,
  useHbsCompiler,
} from './hbs-execution';
import { createMarkupHelpers, HELPERS } from './hbs-helpers';
import { LAYOUTS } from './hbs-layouts';
import { renderWithMessage } from './hbs-message';
import { HbsLimitError, MAX_LENGTH } from './hbs-values';

/** The size of the compiled template cache. It needs a bound because templated URLs in files can change at any time. */
const MAX_COMPILED = 5_000;

type Run = (data: object) => string;

/** Handlebars templates. Unknown names are errors, prototypes are not accessible, and only our own helpers exist. */
export class HbsTemplates implements Templates {
  /** Separate engines, because partials are compiled either with or without escaping. */
  private readonly engines: Readonly<Record<TemplateForm, Engine>>;
  private readonly compiled = {
    text: memoize(MAX_COMPILED, (source: string) => this.compile(source, 'text')),
    html: memoize(MAX_COMPILED, (source: string) => this.compile(source, 'html')),
  };
  private readonly execution = new HbsExecution();
  /** The markup of the field that is being rendered. */
  private markup = PLAIN;

  constructor(
    private readonly files: readonly HbsPartial[],
    private readonly nowMs: () => number,
    /** Renders the settings that still have their default. */
    private readonly go: Templates = getBuiltInTemplates().go,
  ) {
    const own = [...LAYOUTS, ...files].map(({ name, text }) => ({
      name,
      text: withoutLastLineBreak(text),
      srcName: `${name}.hbs`,
    }));
    const partials = [WEBHOOK_PAYLOAD, ...own];
    this.engines = { text: this.engineWith(partials, 'text'), html: this.engineWith(partials, 'html') };
    for (const { name, text } of files) this.execution.addPartial(`${name}.hbs`, text);
  }

  private engineWith(partials: readonly (HbsPartial & PrecompileOptions)[], form: TemplateForm): Engine {
    const engine = Handlebars.create();
    for (const [name, helper] of Object.entries(HELPERS)) {
      engine.registerHelper(name, wrapHelper(name, helper, this.execution));
    }
    for (const [name, helper] of Object.entries(createMarkupHelpers(() => this.markup))) {
      engine.registerHelper(name, preferSection(name, wrapHelper(name, helper, this.execution), engine));
    }
    limitBlocks(engine, this.execution);
    limitPartials(engine, this.execution);
    useHbsCompiler(engine, this.execution);
    for (const { name, text, srcName = name } of partials) {
      const options = { ...this.options(form), srcName };
      engine.registerPartial(name, engine.compile(text, options));
    }
    return engine;
  }

  /** Returns the syntax error of a template, or null if it is valid. */
  syntaxError(text: string, name: string): string | null {
    try {
      this.engines.text.precompile(text, this.options('text'));
      return null;
    } catch (error) {
      return hbsErrorText(error, name, text, HELPER_NAMES);
    }
  }

  of(facts: NotificationFacts): TemplateRun {
    return this.runOn(
      facts,
      (source, form) => this.compiled[form](source),
      () => this.go.of(facts),
    );
  }

  once(input: NotificationFacts | TemplateData): TemplateRun {
    const facts = input instanceof NotificationFacts ? input : toNotificationFacts(input);
    const run = this.runOn(
      facts,
      (source, form) => this.compile(source, form),
      () => this.go.once(input),
    );
    const limited =
      (form: TemplateForm) =>
      (source: string, format?: MessageFormat): Rendered => {
        const error = syntaxLimitError(source);
        return error === null ? run[form](source, format) : { ok: false, error };
      };
    return { text: limited('text'), html: limited('html') };
  }

  ownText(name: string): string | undefined {
    return this.files.findLast((file) => file.name === name)?.text;
  }

  private runOn(
    facts: NotificationFacts,
    compiled: (source: string, form: TemplateForm) => Run,
    prepareGo: () => TemplateRun,
  ): TemplateRun {
    let data: HbsData | undefined;
    const getData = (): HbsData => (data ??= toHbsData(facts, this.nowMs()));
    let goRun: TemplateRun | undefined;
    const render = (setting: string, form: TemplateForm, format: MessageFormat = {}): Rendered => {
      const source = toHandlebarsSource(setting, this.files);
      if (source === null) return (goRun ??= prepareGo())[form](setting);
      const run = compiled(source, form);
      this.markup = form === 'html' ? HTML : (format.markup ?? PLAIN);
      return renderWithMessage(facts, getData, format, (input) => this.execute(run, input, source));
    };
    return {
      text: (source, format) => render(source, 'text', format),
      html: (source, format) => render(source, 'html', format),
      value: (source) => {
        if (!source.includes('{{')) return { ok: true, value: readJsonValue(source) };
        if (toHandlebarsSource(source, this.files) === null) return null;
        const rendered = render(source, 'text');
        return rendered.ok ? { ok: true, value: valueOf(rendered.text, this.execution) } : rendered;
      },
    };
  }

  private execute(run: Run, data: object, source: string): Rendered {
    this.execution.start();
    try {
      const text = run(data);
      if (text.length <= MAX_LENGTH) return { ok: true, text };
      return { ok: false, error: `handlebars: exceeded ${MAX_LENGTH} characters`, isOverLimit: true };
    } catch (error) {
      const reason = hbsErrorText(error, '', source, HELPER_NAMES);
      const isOverLimit = listCauses(error).some((cause) => cause instanceof HbsLimitError);
      if (isOverLimit) return { ok: false, error: reason, isOverLimit };
      // A template that calls itself overflows the stack, which isn't a bug in Tocsin.
      return error instanceof RangeError ? toFailure(reason) : toRenderFailure(reason, error);
    }
  }

  /**
   * Compiles a template lazily. Handlebars parses it on the first run, so the returned function throws syntax errors.
   */
  private compile(source: string, form: TemplateForm): Run {
    const template = this.engines[form].compile<object>(source, this.options(form));
    return (data) => template(data, NO_PROTOTYPES);
  }

  private options(form: TemplateForm): CompileOptions {
    return {
      // Names are looked up by `HbsCompiler`, which checks that they exist.
      assumeObjects: true,
      noEscape: form === 'text',
      knownHelpers: KNOWN_HELPERS,
      knownHelpersOnly: true,
      preventIndent: true,
    };
  }
}

const HELPER_NAMES = [
  ...Object.keys({ ...HELPERS, ...createMarkupHelpers(() => PLAIN) }),
  'if',
  'unless',
  'with',
  'each',
  'lookup',
];

const KNOWN_HELPERS = {
  ...Object.fromEntries(HELPER_NAMES.map((name) => [name, true])),
  // Handlebars adds its own helpers unless they are disabled here.
  ...{ log: false, helperMissing: false, blockHelperMissing: false },
} as CompileOptions['knownHelpers'] & object;

/**
 * Gives a rendered value its type: a lone `{{count firing}}` is a number, but `{{labels.ticket}}` is always a string.
 */
function valueOf(text: string, { written, json }: HbsExecution): unknown {
  const isOther = typeof written === 'number' || typeof written === 'boolean';
  if (isOther && String(written) === text) return written;
  return written === text && json !== text ? text : readJsonValue(text);
}

type Engine = ReturnType<typeof Handlebars.create>;

/** Removes the line break that editors add at the end of a file. It would be invalid in a channel name, for example. */
function withoutLastLineBreak(text: string): string {
  return text.replace(/\r?\n$/, '');
}

/** The part of the Handlebars runtime that is replaced. */
interface Runtime {
  readonly invokePartial: (this: unknown, ...args: unknown[]) => unknown;
}

/**
 * Makes calls of partials count toward the execution budget, because partials that call each other could run forever.
 */
function limitPartials(engine: Engine, execution: HbsExecution): void {
  const runtime = engine.VM as unknown as Runtime;
  const invokePartial: Runtime['invokePartial'] = function (...args) {
    execution.budget.countIteration();
    const text = runtime.invokePartial.apply(this, args);
    execution.partialOutput = text;
    if (typeof text === 'string') execution.budget.countCharacters(text.length);
    return text;
  };
  Object.assign(engine, { VM: { ...runtime, invokePartial } });
}

const NO_PROTOTYPES = {
  allowProtoPropertiesByDefault: false,
  allowProtoMethodsByDefault: false,
  allowCallsToHelperMissing: false,
};
