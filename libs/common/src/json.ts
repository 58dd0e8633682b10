/** Parses JSON without throwing. Returns undefined if the text is not valid JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** Returns whether a parsed value is an object, as opposed to an array, null, or a primitive. */
export function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the message in the body of an error response: a JSON string, its `message` or `error`, or the plain text. */
export function extractErrorMessage(body: string): string {
  const json = parseJson(body);
  if (typeof json === 'string') return json;
  return isRecord(json) ? String(json['message'] ?? json['error'] ?? body.trim()) : body.trim();
}
