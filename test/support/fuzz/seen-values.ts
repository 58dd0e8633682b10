import { getOrAdd } from '@tocsin/common/collections';

const TIMESTAMP = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d/;

/** Keeps the frequent fields of a large response from crowding out later values. */
const MAX_VALUES_PER_SOURCE = 300;

/**
 * The strings in a server's responses, by source. A string has three sources: its field (`id`), the parent and the field
 * (`groups.id`), and the last segment of the route and the field (`overrides/id`). Timestamps have the source `timestamp`
 * instead, and label sets are kept as JSON under `labels`.
 */
export class SeenValues {
  private readonly valuesBySource = new Map<string, Set<string>>();

  list(source: string): string[] {
    return [...(this.valuesBySource.get(source) ?? [])];
  }

  /** Collects the strings of a parsed response from the route with this path. */
  collect(response: unknown, path: string): void {
    const segment = path.split('/').at(-1) ?? '';
    const visit = (value: unknown, name: string, parent: string): void => {
      if (typeof value === 'string') {
        const sources = TIMESTAMP.test(value) ? ['timestamp'] : [name, `${parent}.${name}`, `${segment}/${name}`];
        for (const source of sources) this.add(source, value);
      } else if (Array.isArray(value)) {
        for (const item of value) visit(item, name, parent);
      } else if (typeof value === 'object' && value !== null) {
        if (name === 'labels' && 'alertname' in value) this.add('labels', JSON.stringify(value));
        for (const [field, inner] of Object.entries(value)) visit(inner, field, name);
      }
    };
    visit(response, segment, '');
  }

  private add(source: string, value: string): void {
    const values = getOrAdd(this.valuesBySource, source, () => new Set());
    values.add(value);
    if (values.size > MAX_VALUES_PER_SOURCE) values.delete(values.values().next().value!);
  }
}
