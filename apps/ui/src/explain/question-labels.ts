import type { Labels } from '@tocsin/labels/label-set';
import { isLabel, labelsOf, type Term } from '../filter/term';

/** The labels of the alert that the user asks about. Text is its alertname, as in `tocsin explain DiskFull`. */
export function questionLabels(terms: readonly Term[]): Labels {
  const text = terms.find(({ kind }) => kind === 'text');
  return { ...(text?.kind === 'text' && { alertname: text.text }), ...labelsOf(terms) };
}

/** Whether the terms can find alerts that the labels do not. */
export function isSearch(terms: readonly Term[]): boolean {
  return terms.some((term) => !isLabel(term));
}
