import type { VectorMatching } from './ast';
import { signedNumber } from './literals';
import { parseLabels } from './parse-labels';
import type { TokenStream } from './token-stream';
import { startsExpression } from './tokens';

/** Parses the vector matching of a binary operation; null if there is none. */
export function parseMatching(tokens: TokenStream): VectorMatching | null {
  const by = tokens.peek().kind;
  const isListed = by === 'on' || by === 'ignoring';
  if (isListed) tokens.take();
  const labels = isListed ? parseLabels(tokens) : [];
  const group = isListed ? parseGroup(tokens) : null;
  const fill = parseFill(tokens);
  if (by !== 'on' && labels.length === 0 && group === null && fill.fillLeft === null && fill.fillRight === null)
    return null;
  return { by: by === 'on' ? 'on' : 'ignoring', labels, group, ...fill };
}

function parseGroup(tokens: TokenStream): VectorMatching['group'] {
  const { kind } = tokens.peek();
  if (kind !== 'group_left' && kind !== 'group_right') return null;
  tokens.take();
  const next = tokens.peek().kind;
  // Like Prometheus, read a parenthesis as the start of the labels, even if it belongs to the operand.
  const isListed = next === '(' || !startsExpression(next);
  return { many: kind === 'group_left' ? 'left' : 'right', include: isListed ? parseLabels(tokens) : [] };
}

function parseFill(tokens: TokenStream): Pick<VectorMatching, 'fillLeft' | 'fillRight'> {
  const { kind } = tokens.peek();
  if (kind !== 'fill' && kind !== 'fill_left' && kind !== 'fill_right') return { fillLeft: null, fillRight: null };
  tokens.take();
  const value = parseFillValue(tokens);
  if (kind === 'fill') return { fillLeft: value, fillRight: value };
  const isLeft = kind === 'fill_left';
  const other = tokens.takeIf(isLeft ? 'fill_right' : 'fill_left') === null ? null : parseFillValue(tokens);
  return isLeft ? { fillLeft: value, fillRight: other } : { fillLeft: other, fillRight: value };
}

function parseFillValue(tokens: TokenStream): number {
  tokens.expect('(');
  const value = signedNumber(tokens);
  tokens.expect(')');
  return value;
}
