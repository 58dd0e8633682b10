/** The outcome of a server's attempts to load its configuration files. Times are RFC 3339. */
export interface ReloadStatus {
  /** When the configuration that is in effect was loaded, at startup or by a reload. */
  readonly loadedAt: string;
  /** Absent if the last reload succeeded. */
  readonly failure?: FailedReload;
}

/** A reload that a server rejected. The server still uses its previous configuration. */
export interface FailedReload {
  /** RFC 3339. */
  readonly at: string;
  /** The errors, one per line, truncated after 2,000 characters. */
  readonly error: string;
  /** The first error that has a position in a file. Absent if none has. */
  readonly location?: ErrorLocation;
}

/** An error in a configuration file, with the lines around it. */
export interface ErrorLocation {
  /** The path, as the server was given it. */
  readonly file: string;
  /** Starts at 1. */
  readonly line: number;
  /** The error without its position. */
  readonly message: string;
  /** The line and its neighbors, without values that could be secret. Empty if the file can't be read. */
  readonly excerpt: readonly { readonly line: number; readonly text: string }[];
}

/** A configuration file that is no longer what the server loaded. */
export interface UnloadedChange {
  /** The path, as the server was given it. */
  readonly file: string;
  readonly change: 'edited' | 'added' | 'removed';
  /** When the file was last written, in RFC 3339. Absent if it was removed. */
  readonly at?: string;
}

/** Whether a server runs what its files say. It is the data of the evaluator's `GET /api/tocsin/v1/rules/files`. */
export interface ConfigState extends ReloadStatus {
  readonly changes: readonly UnloadedChange[];
  /** The paths and patterns that the evaluator reads rule files from. Absent for a notifier. */
  readonly ruleFiles?: readonly string[];
}

/** What an evaluator's configuration leaves out. It is the data of its `GET /api/tocsin/v1/rules/omissions`. */
export interface Omissions {
  /** A file that has a rule for the given alert, but that no pattern matches. Null if none was found. */
  readonly ruleFile: string | null;
  /** The scrape jobs whose `metric_relabel_configs` drop the given metric or label. */
  readonly droppingJobs: readonly string[];
}
