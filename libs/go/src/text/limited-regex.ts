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

/** All places in the program that the characters so far lead to. */
interface State {
  readonly ways: readonly number[];
  /** The kind of the last character; see `kindOf`. */
  readonly before: string;
  /** By the next character, as far as known. -1 is the end of the text. */
  readonly next: Map<number, State>;
}

const [MATCHED, FAILED] = [stateOf([], ''), stateOf([], '')];

/** Characters of a text that cost no steps if it is known where they lead. Usual patterns soon know that for all of them. */
const FREE_LENGTH = 65_536;

class LimitedRegex {
  private readonly program: { readonly inst: readonly Instruction[]; readonly start: number };
  /** The last round in which each instruction ran. Each character is a round. */
  private readonly ranIn: Float64Array;
  private round = 0;
  /** Enough for a short text, also with a list of thousands of names. Lowered once a text has needed more than there were. */
  private freeSteps: number;
  /** Steps of its own, to learn its states even if others have used up the reserve. */
  private credit = 60_000;
  private steps = 0;
  private readonly known = new Map<string, State>();
  /** How much more may be added to `known`, in about 40 bytes. */
  private room = 0;

  constructor(pattern: string) {
    const set = new RE2Set();
    set.add(pattern);
    set.compile();
    this.program = set.prog;
    this.ranIn = new Float64Array(set.prog.inst.length);
    this.freeSteps = 5_000 + this.ranIn.length;
  }

  /** Whether the whole text matches. Steps beyond the free ones are taken from `reserve`. Null: there are not enough. */
  test(text: string, reserve = { steps: 0 }): boolean | null {
    this.steps = this.freeSteps + this.credit + reserve.steps;
    let state = this.known.get('') ?? this.remembered([this.program.start], '');
    for (let at = 0; state !== MATCHED && state !== FAILED && this.steps > 0;) {
      const rune = text.codePointAt(at) ?? -1;
      state = state.next.get(rune) ?? this.follow(state, rune);
      at += rune > 0xffff ? 2 : 1;
      if (at > FREE_LENGTH) this.steps -= 0.5;
    }
    this.credit = Math.max(0, Math.min(this.credit, this.steps - reserve.steps));
    reserve.steps = Math.max(0, Math.min(reserve.steps, this.steps));
    if (state === MATCHED || state === FAILED) return state === MATCHED;
    this.freeSteps = Math.min(this.freeSteps, 5_000);
    return null;
  }

  /** Follows all ways through the program at once, for one character. */
  private follow(from: State, rune: number): State {
    const { program, ranIn } = this;
    const [ways, next, after, round] = [[...from.ways], [] as number[], kindOf(rune), ++this.round];
    const boundaries = boundariesBetween(from.before, after);
    let end = FAILED;
    for (let way = ways.pop(); way !== undefined; way = ways.pop()) {
      if (ranIn[way] === round) continue;
      ranIn[way] = round;
      this.steps--;
      const instruction = program.inst[way]!;
      const { op, out, arg } = instruction;
      if (op >= OP.RUNE) {
        if (rune >= 0 && instruction.matchRune(rune)) next.push(out);
      } else if (op <= OP.ALT_MATCH) ways.push(out, arg);
      else if (op === OP.MATCH) end = rune < 0 ? MATCHED : FAILED;
      else if (op === OP.EMPTY_WIDTH ? (arg & ~boundaries) === 0 : op !== OP.FAIL) ways.push(out);
    }
    this.steps -= 30 + 4 * next.length;
    this.room--;
    const state = next.length === 0 ? end : this.remembered(next, after);
    from.next.set(rune, state);
    return state;
  }

  private remembered(ways: number[], before: string): State {
    if (this.room <= 0) {
      this.known.clear();
      this.room = 4_000 + this.ranIn.length;
    }
    const key = before && before + Uint32Array.from(ways).sort().join();
    if (!this.known.has(key)) {
      this.known.set(key, stateOf(ways, before));
      this.room -= 8 + ways.length / 2;
    }
    return this.known.get(key)!;
  }
}

function stateOf(ways: readonly number[], before: string): State {
  return { ways, before, next: new Map() };
}

/** Nothing beyond the ends of the text, `n` for a line break, `w` for a character of a word, `-` for others. */
function kindOf(rune: number): string {
  return rune < 0 ? '' : rune === 10 ? 'n' : /\w/.test(String.fromCodePoint(rune)) ? 'w' : '-';
}

/** Bits for the start and end of a line, the same of the text, the boundary of a word, and its absence. Source: Go `syntax.EmptyOp`. */
function boundariesBetween(before: string, after: string): number {
  const starts = before === '' ? 1 | 4 : before === 'n' ? 1 : 0;
  const ends = after === '' ? 2 | 8 : after === 'n' ? 2 : 0;
  return starts | ends | ((before === 'w') === (after === 'w') ? 32 : 16);
}
