import { RE2Set } from 're2js';
import { type CompiledRegex, compileWith } from './regex';

/**
 * Compiles an untrusted pattern into a regex whose matching has a step limit. Errors have Go's text.
 *
 * `RE2JS` can't be interrupted, and may take seconds to prepare a short pattern. So we use only its compiler, and run
 * the compiled program here.
 */
export function compileStepLimitedRegex(pattern: string): CompiledRegex<LimitedRegex> {
  return compileWith(pattern, (text) => new LimitedRegex(text));
}

interface Instruction {
  readonly op: number;
  readonly out: number;
  readonly arg: number;
  matchRune(rune: number): boolean;
}

/** The opcodes of Go's `syntax.InstOp`, as re2js numbers them. `RUNE` and all higher ones consume a character. */
const OP = { ALT_MATCH: 2, EMPTY_WIDTH: 4, FAIL: 5, MATCH: 6, RUNE: 8 } as const;

/** A state of the lazily built DFA: the set of instructions that the input so far leads to. */
interface State {
  readonly ways: readonly number[];
  /** The class of the previous character; see `classifyRune`. */
  readonly before: string;
  /** The cached transitions, keyed by the next code point. -1 stands for the end of the text. */
  readonly next: Map<number, State>;
}

const MATCHED = createState([], '');
const FAILED = createState([], '');

/**
 * Up to this many characters into a text, following a cached DFA transition doesn't count toward the step limit.
 * Typical patterns soon have all their transitions cached, so matching them is then free.
 */
const FREE_LENGTH = 65_536;

class LimitedRegex {
  private readonly program: { readonly inst: readonly Instruction[]; readonly start: number };
  /** For each instruction, the last value of `round` at which it ran. Keeps it from running twice for one character. */
  private readonly ranIn: Float64Array;
  private round = 0;
  /**
   * The steps that each call of `test` may use before drawing on any other allowance. It is enough for a short text,
   * even if the pattern lists thousands of alternatives. Lowered once a call has run out of steps.
   */
  private freeSteps: number;
  /**
   * Extra steps for this regex's whole lifetime, so it can build its DFA even if other regexes have used up `reserve`.
   */
  private credit = 60_000;
  private steps = 0;
  private readonly known = new Map<string, State>();
  /** The remaining capacity of the state cache, in units of about 40 bytes. */
  private room = 0;

  constructor(pattern: string) {
    const set = new RE2Set();
    set.add(pattern);
    set.compile();
    this.program = set.prog;
    this.ranIn = new Float64Array(set.prog.inst.length);
    this.freeSteps = 5_000 + this.ranIn.length;
  }

  /**
   * Returns whether the whole text matches, or null if matching hit the step limit. `reserve` is a budget of extra
   * steps that several regexes can share; this call deducts whatever it needs beyond the regex's own allowance.
   */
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

  /** Computes the next state by advancing all of the current instructions over one character. */
  private follow(from: State, rune: number): State {
    const { program, ranIn } = this;
    const ways = [...from.ways];
    const next = [] as number[];
    const after = classifyRune(rune);
    const round = ++this.round;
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
    const known = this.known.get(key);
    if (known !== undefined) return known;
    const state = createState(ways, before);
    this.known.set(key, state);
    this.room -= 8 + ways.length / 2;
    return state;
  }
}

function createState(ways: readonly number[], before: string): State {
  return { ways, before, next: new Map() };
}

/** Returns `''` beyond the ends of the text, `n` for a line break, `w` for a word character, and `-` otherwise. */
function classifyRune(rune: number): string {
  return rune < 0 ? '' : rune === 10 ? 'n' : /\w/.test(String.fromCodePoint(rune)) ? 'w' : '-';
}

/** Returns the bits of Go's `syntax.EmptyOp` that hold between two characters: line, text, and word boundaries. */
function boundariesBetween(before: string, after: string): number {
  const starts = before === '' ? 1 | 4 : before === 'n' ? 1 : 0;
  const ends = after === '' ? 2 | 8 : after === 'n' ? 2 : 0;
  return starts | ends | ((before === 'w') === (after === 'w') ? 32 : 16);
}
