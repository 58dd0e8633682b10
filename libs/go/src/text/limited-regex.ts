import { RE2Set } from 're2js';
import { compileWith } from './regex';

/** Whether a whole text matches. Null: finding out takes too many steps. */
export type LimitedTest = (text: string) => boolean | null;

/** Steps that a pattern can save up, and so the most for one text. They take some 20 ms. */
const MAX_STEPS = 2_000_000;

/** Steps that a pattern gets with each text after it has run out of them. Enough for a list of two thousand names. */
const FEW_STEPS = 5_000;

/**
 * Compiles a pattern that anybody may have sent. Errors read as in Go.
 *
 * `RE2JS` cannot be stopped, and may need seconds to prepare a short pattern. So only its compiler is used, and the steps of
 * the program are counted here. With each text a pattern gets steps in proportion to the sizes of both, so hard texts do not add up.
 */
export function compileLimited(pattern: string): { ok: true; test: LimitedTest } | { ok: false; error: string } {
  const compiled = compileWith(pattern, (text) => {
    const set = new RE2Set();
    set.add(text);
    set.compile();
    return new Program(set.prog.inst as Instruction[], set.prog.start);
  });
  return compiled.ok ? { ok: true, test: (text) => compiled.regex.test(text) } : compiled;
}

interface Instruction {
  readonly op: number;
  readonly out: number;
  readonly arg: number;
  matchRune(rune: number): boolean;
}

/** Source: Go `syntax.InstOp`, as re2js numbers it. All from `RUNE` on read a character. */
const OP = { ALT_MATCH: 2, EMPTY_WIDTH: 4, FAIL: 5, MATCH: 6, RUNE: 8 } as const;

class Program {
  private steps = MAX_STEPS;
  private hasRunOut = false;
  /** The last round in which each instruction ran. Each character is a round. */
  private readonly ranIn: Float64Array;
  private round = 0;

  constructor(
    private readonly instructions: readonly Instruction[],
    private readonly start: number,
  ) {
    this.ranIn = new Float64Array(instructions.length);
  }

  /** Follows all ways through the program at once, character by character. */
  test(text: string): boolean | null {
    const { instructions, ranIn } = this;
    const earned = this.hasRunOut ? FEW_STEPS : 1_000 + 8 * (instructions.length + text.length);
    this.steps = Math.min(MAX_STEPS, this.steps + earned);
    let [ways, next]: [number[], number[]] = [[this.start], []];
    for (let at = 0; ways.length > 0; [ways, next] = [next, ways]) {
      const rune = text.codePointAt(at) ?? -1;
      const round = ++this.round;
      for (let way = ways.pop(); way !== undefined; way = ways.pop()) {
        if (ranIn[way] === round) continue;
        ranIn[way] = round;
        this.steps--;
        const instruction = instructions[way]!;
        const { op, out, arg } = instruction;
        if (op >= OP.RUNE) {
          if (rune >= 0 && instruction.matchRune(rune)) next.push(out);
        } else if (op <= OP.ALT_MATCH) ways.push(out, arg);
        else if (op === OP.MATCH) {
          if (rune < 0) return true;
        } else if (op === OP.EMPTY_WIDTH ? (arg & ~boundariesAt(text, at)) === 0 : op !== OP.FAIL) ways.push(out);
      }
      this.hasRunOut ||= this.steps < 0;
      if (this.steps < 0) return null;
      at += rune > 0xffff ? 2 : 1;
    }
    return false;
  }
}

/** Bits for the start and end of a line, the same of the text, the boundary of a word, and its absence. Source: Go `syntax.EmptyOp`. */
function boundariesAt(text: string, at: number): number {
  const [before, after] = [text.charAt(at - 1), text.charAt(at)];
  const starts = before === '' ? 1 | 4 : before === '\n' ? 1 : 0;
  const ends = after === '' ? 2 | 8 : after === '\n' ? 2 : 0;
  return starts | ends | (/\w/.test(before) === /\w/.test(after) ? 32 : 16);
}
