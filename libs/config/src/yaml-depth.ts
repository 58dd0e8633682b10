import { CST } from 'yaml';
import { looseLexer } from './yaml-documents';

/** Estimates the nesting depth of a YAML text without parsing it, because parsers are recursive. The result can be slightly too high,
 *  and a list with the same indentation as its key counts as one level with it. */
export function yamlDepth(text: string): number {
  const columns: number[] = [];
  let flow = 0;
  let deepest = 0;
  let column = 0;
  let startsLine = true;
  let isScalar = false;
  let before = '';
  for (const token of looseLexer().lex(text)) {
    if (!isScalar && MARKS.has(token)) {
      isScalar = token === CST.SCALAR;
      continue;
    }
    const kind = isScalar ? 'scalar' : (CST.tokenType(token) ?? '');
    isScalar = false;
    // Block scalars start with their indentation.
    const isBlock = kind === 'scalar' && /^\s/.test(token);
    if (flow === 0 && !isBlock && !BLANK.has(kind)) {
      if (startsLine) while ((columns.at(-1) ?? -1) >= column) columns.pop();
      // The colon after a key does not start a level.
      if (startsLine || kind !== 'map-value-ind' || OPENING.has(before)) columns.push(column);
      startsLine = false;
      before = kind;
    }
    if (kind === 'flow-seq-start' || kind === 'flow-map-start') flow++;
    if (kind === 'flow-seq-end' || kind === 'flow-map-end') flow = Math.max(0, flow - 1);
    deepest = Math.max(deepest, columns.length + flow);
    if (kind === 'newline' || isBlock) startsLine = true;
    const lineEnd = token.lastIndexOf('\n');
    column = lineEnd === -1 ? column + token.length : token.length - lineEnd - 1;
  }
  return deepest;
}

/** Markers that the lexer inserts between tokens. */
const MARKS: ReadonlySet<string> = new Set([CST.BOM, CST.DOCUMENT, CST.FLOW_END, CST.SCALAR]);
const BLANK: ReadonlySet<string> = new Set(['space', 'newline', 'comment']);
/** Tokens that can be followed by a list or map in the same line. */
const OPENING: ReadonlySet<string> = new Set(['seq-item-ind', 'explicit-key-ind', 'map-value-ind', 'anchor', 'tag']);
