/** Texts by name, such as headers or query parameters: Go's `map[string]string`. */
export type TextMap = Readonly<Record<string, string>>;

/** Unchecked values by name, such as a parsed JSON object: Go's `map[string]any`. */
export type ValueMap = Readonly<Record<string, unknown>>;
