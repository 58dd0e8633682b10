import { type Labels, labelValue, NO_LABELS } from '../label-set';
import { isNumber } from './label-roles';

/** As much of an alert as it takes to name it. */
export interface DescribedAlert {
  readonly labels: Labels;
  readonly annotations?: Labels;
}

/** The annotations that describe the problem, starting with the one that is usually shortest. */
export const DESCRIPTION_ANNOTATIONS = ['summary', 'message', 'title', 'description'];

/** Any client can set an alert's texts, so only the start of each is read. */
const MAX_TEXT_LENGTH = 1_000;

/** Matches what `{{ $labels }}` prints in Prometheus and in Grafana, with its caption. Its end may have been cut off. */
const LABEL_DUMP = /(?:\blabels ?[=:] ?)?\bmap\[(?:.{0,4000}\]|.*)|\blabels ?[=:] ?\{?\w{1,64}=.*/gi;

/** Returns where a text first has a value as a whole word, or `Infinity` if it doesn't. */
export function findWord(text: string, value: string): number {
  if (value === '') return Infinity;
  for (let at = text.indexOf(value); at >= 0; at = text.indexOf(value, at + value.length)) {
    if (!/[\w-]/.test(text.charAt(at - 1) + text.charAt(at + value.length))) return at;
  }
  return Infinity;
}

/** Reads an alert's labels, and finds out which of them the rule's author thought important. */
export class AlertHints {
  readonly labels: Labels;
  private readonly annotations: Labels;
  // Many alerts are named without these two, so they are computed on first use.
  private text: string | undefined;
  private nameWords: readonly string[] | undefined;

  constructor({ labels, annotations = NO_LABELS }: DescribedAlert) {
    this.labels = labels;
    this.annotations = annotations;
  }

  /** Returns the start of a label's value, or '' if the alert doesn't have the label. */
  read(name: string | undefined): string {
    return name === undefined ? '' : (labelValue(this.labels, name) ?? '').slice(0, MAX_TEXT_LENGTH);
  }

  /** Returns those of the label names that the alert has. */
  listPresent(names: readonly string[]): string[] {
    return names.filter((name) => labelValue(this.labels, name));
  }

  /** Returns where the annotations first have a label's value as a whole word, or `Infinity` if they don't. */
  findMention(name: string): number {
    const text = (this.text ??= this.joinTexts());
    const value = this.read(name);
    // A number could match the measured value, and then the alert's title would change with that value.
    return isNumber(value) ? Infinity : findWord(text, value);
  }

  /** Returns whether the annotations mention a label's value, or the alert is named after it, as `NodeDown` is. */
  pointsTo(name: string | undefined): boolean {
    return name !== undefined && (this.isNamedAfter(name) || this.findMention(name) < Infinity);
  }

  /** Returns whether the alert's name has this lowercase word. */
  isNamedAfter(word: string): boolean {
    this.nameWords ??= (this.read('alertname').match(/[A-Z]?[a-z]+/g) ?? []).map((one) => one.toLowerCase());
    return this.nameWords.includes(word);
  }

  private joinTexts(): string {
    const texts = DESCRIPTION_ANNOTATIONS.map((name) => labelValue(this.annotations, name)?.slice(0, MAX_TEXT_LENGTH));
    return texts.join('\n').replace(LABEL_DUMP, '');
  }
}
