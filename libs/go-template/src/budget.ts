/** The resource limits for rendering one template. */
export interface Limits {
  /** Number of processed nodes, iterations and elements. */
  readonly maxSteps: number;
  /** Nesting depth of template calls. */
  readonly maxDepth: number;
  /** Length of the output and of all intermediate strings, UTF-16 units. */
  readonly maxLength: number;
}

/**
 * Thrown when a template exceeds one of its `Limits`. `TemplateSet.execute` catches it and returns a template error.
 */
export class LimitExceeded extends Error {}

/**
 * Tracks the work done while rendering a template, and enforces its `Limits`. Template functions must charge the budget
 * before they run a loop or create a long string.
 */
export class Budget {
  readonly limits: Limits;
  private stepsLeft: number;

  constructor(limits: Limits) {
    this.limits = limits;
    this.stepsLeft = limits.maxSteps;
  }

  /** Steps so far. */
  get spent(): number {
    return Math.min(this.limits.maxSteps, this.limits.maxSteps - this.stepsLeft);
  }

  /** Charges steps for upcoming work. Throws `LimitExceeded` if the budget is used up. */
  spend(steps: number): void {
    this.stepsLeft -= steps;
    if (this.stepsLeft < 0) throw new LimitExceeded(`exceeded ${this.limits.maxSteps} steps`);
  }

  /** Checks and charges for a string of this length before it is created. Throws `LimitExceeded` at a limit. */
  allowLength(length: number): void {
    this.checkLength(length);
    this.spend(length >> 6);
  }

  /** Checks the length of a growing string, without counting steps. */
  checkLength(length: number): void {
    if (length > this.limits.maxLength) throw new LimitExceeded(`exceeded ${this.limits.maxLength} characters`);
  }
}
