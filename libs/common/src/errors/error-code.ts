/** Returns the `code` of a thrown value, such as `ENOENT`, or an empty string if it has none. */
export function getErrorCode(error: unknown): string {
  // An error from another V8 context is not an instance of this context's `Error`.
  return String((error as { code?: unknown } | null)?.code ?? '');
}
