/** How long an error's repetitions are left out of the log. */
const PERIOD_MS = 60_000;

/** How many different lines one error may log in a period, such as one for each receiver that it affects. */
const MAX_LINES = 5;

/** How many errors are remembered. At the limit, the oldest is forgotten. */
const MAX_ERRORS = 100;

interface Repetitions {
  sinceMs: number;
  readonly lines: Set<string>;
  omitted: number;
}

/** Keeps an unexpected error that occurs in every request or delivery from flooding the log. */
export class RepeatedErrors {
  private readonly repetitionsByStack = new Map<string, Repetitions>();

  /**
   * Counts one occurrence. Returns null to leave its line out, or else how many lines with this stack were left out
   * since the previous one.
   */
  admit(stack: string, line: string, nowMs: number): number | null {
    const { repetitionsByStack } = this;
    const known = repetitionsByStack.get(stack) ?? { sinceMs: nowMs, lines: new Set(), omitted: 0 };
    repetitionsByStack.set(stack, known);
    if (repetitionsByStack.size > MAX_ERRORS) repetitionsByStack.delete(repetitionsByStack.keys().next().value!);

    // The difference is negative if the clock was set back.
    if (Math.abs(nowMs - known.sinceMs) >= PERIOD_MS) {
      known.sinceMs = nowMs;
      known.lines.clear();
    }
    if (known.lines.has(line) || known.lines.size >= MAX_LINES) {
      known.omitted++;
      return null;
    }
    known.lines.add(line);
    const { omitted } = known;
    known.omitted = 0;
    return omitted;
  }
}
