import type { MetadataEntry, MetricMetadata } from '@tocsin/series-store/metric-metadata';
import type { MetadataSink } from '../formats/exposition-parser';
import { hashBytes } from './series-key-table';

/** The most metadata hashes to remember. */
const MAX_KNOWN = 100_000;

/**
 * Collects metric metadata, skipping lines that it has already seen, because most of them repeat in every scrape. All
 * targets can share one instance.
 */
export class DeduplicatingMetadataSink implements MetadataSink {
  private readonly known = new Set<number>();

  constructor(private readonly metadata: MetricMetadata) {}

  isKnown(bytes: Uint8Array, start: number, end: number): boolean {
    const hash = hashBytes(new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength), start, end);
    if (this.known.has(hash)) return true;
    if (this.known.size >= MAX_KNOWN) this.known.clear();
    this.known.add(hash);
    return false;
  }

  add(name: string, entry: MetadataEntry): void {
    this.metadata.add(name, entry);
  }
}
