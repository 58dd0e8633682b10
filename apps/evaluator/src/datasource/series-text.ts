import { quote } from '@tocsin/go/text/quote';
import { type Labels, sortedNames } from '@tocsin/labels/label-set';

/** The PromQL selector of a series: `up{job="a"}`. Names with special characters are quoted. */
export function seriesText(labels: Labels): string {
  const name = labels['__name__'] ?? '';
  const isPlain = /^[a-zA-Z_:][\w:]*$/.test(name);
  const pairs = sortedNames(labels).flatMap((label) => {
    const shown = /^[a-zA-Z_]\w*$/.test(label) ? label : quote(label);
    return label === '__name__' ? [] : [`${shown}=${quote(labels[label] ?? '')}`];
  });
  if (isPlain && pairs.length === 0) return name;
  const quoted = name === '' || isPlain ? [] : [quote(name)];
  return `${isPlain ? name : ''}{${[...quoted, ...pairs].join(', ')}}`;
}
