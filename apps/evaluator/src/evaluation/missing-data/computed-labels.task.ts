import { unique } from '@tocsin/common/collections';
import { filterEntries } from '@tocsin/common/records';
import { type Labels, labelValue, NO_LABELS, pickLabels } from '@tocsin/labels/label-set';
import type { LabelMatcher } from '@tocsin/promql/ast';
import type { ExpressionInput } from '@tocsin/promql/expression-inputs';
import { type CheckQueries, SeriesByLabels } from './check-queries.client';
import { buildExamplesQuery, buildMatchers, type Span } from './queries';
import { prepareMayCreateLabel, formatNarrowedSelector, type RecordedInputs, type RuleInputs } from './rule-inputs';

/** The labels that an alert would have if nothing had relabeled the recorded series that its rule reads. */
interface ComputedLabels {
  readonly labels: Labels;
  /** Whether a label may have changed beyond recognition, so that `labels` don't identify the alert's inputs. */
  readonly isAmbiguous: boolean;
}

/** How the label names of an alert differ from those of its input series. */
interface LabelChanges {
  readonly added: readonly string[];
  readonly dropped: readonly string[];
  /** Whether a recorded series fits the alert, although no input of a recording rule does. */
  readonly lacksInputs: boolean;
}

/** The labels that a series passes on to the result of an expression, and the selector that found the series. */
interface Example {
  readonly input: ExpressionInput;
  readonly labels: Labels;
}

/** An alert's labels, compared with the input series that fit them. */
interface InputMatch {
  readonly labels: Labels;
  readonly examples: readonly Example[];
  /** The names of the labels that come from neither the inputs nor the expression. */
  readonly unexplained: readonly string[];
  /** False if the recording rules have inputs, and none of them fits. */
  readonly hasInputs: boolean;
}

/**
 * Works out which labels of some alerts were changed after their recorded series were computed. It compares them with
 * the series in the datasource, because the configuration doesn't show what a server such as Thanos Receive adds.
 *
 * Its methods reject with `CheckQueryError` if a query fails.
 */
export class ComputedLabelsFinder {
  /** The selectors of the recording rules, as opposed to those that the alerting rule has itself. */
  private readonly inlined: readonly ExpressionInput[];

  constructor(
    private readonly rule: RecordedInputs,
    private readonly span: Span,
    private readonly checkQueries: CheckQueries,
  ) {
    this.inlined = rule.lenient.inputs.filter((input) => !hasInput(rule.asWritten, input));
  }

  /** Returns each alert's labels without the added ones, and with the former names of the renamed ones. */
  async find(labelSets: readonly Labels[]): Promise<ComputedLabels[]> {
    const changes = await this.findChanges(labelSets);
    const addedValues = changes.map(({ added }, at) => added.map((name) => labelSets[at]![name]!));
    const formerNames = unique(changes.flatMap(({ added, dropped }) => (added.length > 0 ? dropped : [])));
    const listHaving = await this.findValues(formerNames, () => addedValues.flat());
    return changes.map(({ added, dropped, lacksInputs }, at) => {
      const renamed = dropped.flatMap((name) => {
        const values = unique(addedValues[at]!).filter((value) => listHaving(name, value).length > 0);
        return values.length === 1 ? [[name, values[0]!] as const] : [];
      });
      const kept = filterEntries(labelSets[at]!, (name) => !added.includes(name));
      return {
        labels: { ...kept, ...Object.fromEntries(renamed) },
        isAmbiguous: lacksInputs || renamed.length < Math.min(added.length, dropped.length),
      };
    });
  }

  /** Removes a label from all sets if the input series lack any of its values. */
  async dropRewritten(labelSets: readonly Labels[]): Promise<Labels[]> {
    const names = unique(labelSets.flatMap(Object.keys)).filter((name) => this.listInputsPassingOn(name).length > 0);
    const listValues = (name: string) => labelSets.map((labels) => labelValue(labels, name) ?? '');
    const listHaving = await this.findValues(names, listValues);
    const hasValue = (name: string, value: string) =>
      this.listSources(name).every((source) => listHaving(name, value).some((input) => source.includes(input)));
    const rewritten = names.filter((name) => !listValues(name).every((value) => hasValue(name, value)));
    return labelSets.map((labels) => filterEntries(labels, (name) => !rewritten.includes(name)));
  }

  private async findChanges(labelSets: readonly Labels[]): Promise<LabelChanges[]> {
    const { lenient, asWritten } = this.rule;
    const mayCreate = prepareMayCreateLabel(lenient.expression);
    const examples = await this.findExamples(lenient.inputs, labelSets);
    const matches = labelSets.map((labels, at): InputMatch => {
      const own = examples[at]!;
      const isUnexplained = (name: string) => !mayCreate(name, labels[name]!) && this.isMissingIn(own, name);
      const hasInputs = this.inlined.length === 0 || own.some(({ input }) => this.inlined.includes(input));
      return { labels, examples: own, unexplained: Object.keys(labels).filter(isUnexplained), hasInputs };
    });
    const isAllExplained = matches.every(({ unexplained, hasInputs }) => unexplained.length === 0 && hasInputs);
    const recorded = await this.findExamples(isAllExplained ? [] : asWritten.inputs, labelSets);
    return matches.map((match, at) => this.toLabelChanges(match, recorded[at]!));
  }

  private toLabelChanges(match: InputMatch, recorded: readonly Example[]): LabelChanges {
    const { labels, examples, unexplained, hasInputs } = match;
    // A label isn't added if the series is also recorded without it. The inputs that had the label were lost instead.
    const isAlsoRecordedWithout = (name: string) =>
      this.listInputsPassingOn(name).length > 0 && recorded.some((one) => lacksLabel(one, name));
    const inputNames = unique(examples.flatMap((one) => Object.keys(one.labels)));
    return {
      added: unexplained.filter((name) => !isAlsoRecordedWithout(name)),
      // `histogram_quantile` drops `le` by itself.
      dropped: inputNames.filter((name) => !Object.hasOwn(labels, name) && name !== 'le'),
      lacksInputs: !hasInputs && recorded.some(({ input }) => !hasInput(this.rule.lenient, input)),
    };
  }

  /** Returns whether an alert's examples show that one of its labels didn't come from the input series. */
  private isMissingIn(examples: readonly Example[], name: string): boolean {
    if (this.listInputsPassingOn(name).length === 0) return true;
    return this.listSources(name).some((source) => {
      const own = examples.filter(({ input }) => source.includes(input));
      return own.length > 0 && own.every((one) => lacksLabel(one, name));
    });
  }

  /**
   * Returns the sets of selectors that must each supply a label. One side of a join can't vouch for the other, because
   * it may have been relabeled in the same way as the recorded series.
   */
  private listSources(name: string): ExpressionInput[][] {
    const sharing = this.inlined.filter((input) => input.shares(name));
    const required = sharing.filter(({ isOptional }) => !isOptional);
    return sharing.length === 0 ? [] : [sharing, ...required.map((input) => [input])];
  }

  /** Returns, for each label set, examples of the series in which each of its labels is either equal or missing. */
  private async findExamples(inputs: readonly ExpressionInput[], labelSets: readonly Labels[]): Promise<Example[][]> {
    const names = unique(labelSets.flatMap(Object.keys));
    const examples = labelSets.map((): Example[] => []);
    const addExamples = async (input: ExpressionInput): Promise<void> => {
      const shared = names.filter(input.shares);
      const { samples } = await this.query(input, shared, buildMatchers(shared, [...labelSets, NO_LABELS]));
      const listPresent = (labels: Labels) => shared.filter((name) => Object.hasOwn(labels, name));
      for (const alike of Map.groupBy(samples, ({ labels }) => JSON.stringify(listPresent(labels))).values()) {
        const present = listPresent(alike[0]!.labels);
        const series = new SeriesByLabels(alike);
        for (const [at, labels] of labelSets.entries()) {
          const [sample] = series.find(pickLabels(labels, present));
          if (sample) examples[at]!.push({ input, labels: filterEntries(sample.labels, input.shares) });
        }
      }
    };
    await Promise.all(inputs.map(addExamples));
    return examples;
  }

  /** Looks up some values of each label, and returns a function that lists the selectors that have a value. */
  private async findValues(
    names: readonly string[],
    listValues: (name: string) => readonly string[],
  ): Promise<(name: string, value: string) => ExpressionInput[]> {
    const resultsByName = new Map<string, readonly SeriesByLabels[]>();
    for (const name of names) {
      const labelSets = listValues(name).map((value) => ({ [name]: value }));
      const matchers = buildMatchers([name], labelSets);
      const results = this.listInputsPassingOn(name).map((input) => this.query(input, [name], matchers));
      resultsByName.set(name, await Promise.all(results));
    }
    return (name, value) =>
      this.listInputsPassingOn(name).filter((_, at) => resultsByName.get(name)?.[at]?.has({ [name]: value }));
  }

  private listInputsPassingOn(name: string): ExpressionInput[] {
    return this.rule.lenient.inputs.filter((input) => input.shares(name));
  }

  private query({ selector }: ExpressionInput, by: readonly string[], matchers: readonly LabelMatcher[]) {
    return this.checkQueries.ask(buildExamplesQuery(formatNarrowedSelector(selector, matchers), this.span, by));
  }
}

function hasInput({ inputs }: RuleInputs, { selector }: ExpressionInput): boolean {
  return inputs.some((input) => input.selector === selector);
}

function lacksLabel({ input, labels }: Example, name: string): boolean {
  return input.shares(name) && !Object.hasOwn(labels, name);
}
