/** The programs that are compared: the peer, Tocsin in one process, and Tocsin with Redis. */
export type Contender = 'peer' | 'tocsin' | 'redis';

export const DEFAULT_RUNS = 3;

/** One row of the comparison. Every figure is a cost, so lower is always better. */
export interface Figure {
  readonly label: string;
  readonly unit: 's' | 'ms' | 'MiB';
  /** The highest ratio to the peer that the project aims for. Only `--all` and `company` print it. */
  readonly goals?: { readonly tocsin?: number; readonly redis?: number };
}

/** One run of a workload on a new process. It returns a value for each key of the workload's figures. */
export type Measurement<Key extends string = string> = () => Promise<Record<Key, number>>;

export interface Workload<Key extends string = string> {
  /** The name that `--only` takes. */
  readonly name: string;
  /** How often it runs on each contender without `--runs`. */
  readonly defaultRuns: number;
  /** Set if it runs only with `--long`, or if `--only` names it. */
  readonly isLong?: true;
  readonly figures: Readonly<Record<Key, Figure>>;
  /** Has no entry for a contender that the workload doesn't apply to. */
  readonly measurements: ReadonlyMap<Contender, Measurement<Key>>;
}

/** A figure with the value of each run. A contender has no entry if it doesn't apply, and no values if it failed. */
export interface MeasuredFigure extends Figure {
  readonly samples: ReadonlyMap<Contender, readonly number[]>;
}
