import { RE2Set } from 're2js';
import { type CompiledRegex, compileWith } from './regex';

/**
 * Compiles a pattern that anybody may have sent. Errors read as in Go.
 *
 * `RE2JS` cannot be stopped, and may need seconds to prepare a short pattern. So only its compiler is used, and the program runs here.
 */
export function compileLimited(pattern: string): CompiledRegex<LimitedRegex> {
  return compileWith(pattern, (text) => new LimitedRegex(text));
}

interface Instruction {
  readonly op: number;
  readonly out: number;
  readonly arg: number;
  matchRune(rune: number): boolean;
}

/** Source: Go `syntax.InstOp`, as re2js numbers it. All from `RUNE` on read a character. */
const OP = { ALT_MATCH: 2, EMPTY_WIDTH: 4, FAIL: 5, MATCH: 6, RUNE: 8 } as const;

class LimitedRegex {
  private readonly program: { readonly inst: readonly Instruction[]; readonly start: number };
  /** The last round in which each instruction ran. Each character is a round. */
  private readonly ranIn: Float64Array;
  private round = 0;
  /** Enough for a short text, also with a list of thousands of names. Lowered once a text has needed more than there were. */
  private freeSteps: number;

  constructor(pattern: string) {
    const set = new RE2Set();
    set.add(pattern);
    set.compile();
    this.program = set.prog;
    this.ranIn = new Float64Array(set.prog.inst.length);
    this.freeSteps = 2_000 + this.ranIn.length;
  }

  /** Whether the whole text matches. Follows all ways through the program at once. Steps beyond the free ones are taken from
   *  `reserve`. Null: there are not enough. */
  test(text: string, reserve = { steps: 0 }): boolean | null {
    const { program, ranIn } = this;
    let steps = this.freeSteps + reserve.steps;
    let isMatch = false;
    let [ways, next]: [number[], number[]] = [[program.start], []];
    for (let at = 0; ways.length > 0 && steps > 0; [ways, next] = [next, ways]) {
      const rune = text.codePointAt(at) ?? -1;
      const round = ++this.round;
      for (let way = ways.pop(); way !== undefined; way = ways.pop()) {
        if (ranIn[way] === round) continue;
        ranIn[way] = round;
        steps--;
        const instruction = program.inst[way]!;
        const { op, out, arg } = instruction;
        if (op >= OP.RUNE) {
          if (rune >= 0 && instruction.matchRune(rune)) next.push(out);
        } else if (op <= OP.ALT_MATCH) ways.push(out, arg);
        else if (op === OP.MATCH) isMatch = rune < 0;
        else if (op === OP.EMPTY_WIDTH ? (arg & ~boundariesAt(text, at)) === 0 : op !== OP.FAIL) ways.push(out);
      }
      at += rune > 0xffff ? 2 : 1;
    }
    reserve.steps = Math.max(0, Math.min(reserve.steps, steps));
    if (ways.length === 0) return isMatch;
    this.freeSteps = Math.min(this.freeSteps, 5_000);
    return null;
  }
}

/** Bits for the start and end of a line, the same of the text, the boundary of a word, and its absence. Source: Go `syntax.EmptyOp`. */
function boundariesAt(text: string, at: number): number {
  const [before, after] = [text.charAt(at - 1), text.charAt(at)];
  const starts = before === '' ? 1 | 4 : before === '\n' ? 1 : 0;
  const ends = after === '' ? 2 | 8 : after === '\n' ? 2 : 0;
  return starts | ends | (/\w/.test(before) === /\w/.test(after) ? 32 : 16);
}
