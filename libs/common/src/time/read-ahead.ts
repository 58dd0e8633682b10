/**
 * Yields the items of `source`, and requests each next item before the consumer has processed the current one. A source
 * that waits for a disk or a server then works at the same time as the consumer.
 *
 * If the consumer stops early, it waits for the one extra item that was requested. An error in reading that item is
 * ignored.
 */
export async function* readAhead<T>(source: AsyncIterable<T>): AsyncGenerator<T> {
  const iterator = source[Symbol.asyncIterator]();
  try {
    let step = await iterator.next();
    while (step.done !== true) {
      const next = iterator.next();
      // The error is thrown where `next` is awaited. Until then, it must not count as unhandled.
      next.catch(() => {});
      yield step.value;
      step = await next;
    }
  } finally {
    await iterator.return?.();
  }
}
