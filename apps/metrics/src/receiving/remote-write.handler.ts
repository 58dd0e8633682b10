import { WireError } from '@tocsin/common/protobuf/wire-cursor';
import { uncompress, readUncompressedLength } from '@tocsin/common/snappy/snappy';
import type { Clock } from '@tocsin/common/time/clock';
import { runInSlices, type Sliced } from '@tocsin/common/time/slices';
import type { TextMap } from '@tocsin/go/maps';
import type { ApiHandler } from '@tocsin/http/server/api-handler';
import type { SeriesSink } from '@tocsin/series-store/series-sink';
import type { MetadataSink } from '../formats/exposition-parser';
import { MAX_BODY_BYTES, createTextResponse, RETRY_AFTER_HEADER } from '../requests/requests';
import type { RemoteWriteReceiverMetrics } from './receiving.metrics';
import { SampleWriter, type WrittenCounts } from './sample-writer';
import type { WriteRequest } from './write-request';
import { WriteRequestV1 } from './write-request-v1';
import { WriteRequestV2 } from './write-request-v2';

/** The remote write paths of Prometheus, old versions of Cortex, and Mimir. */
export const REMOTE_WRITE_PATHS: readonly string[] = ['/api/v1/write', '/api/v1/prom/write', '/api/v1/push'];

/** The result of handling a remote write request. */
interface Outcome {
  readonly status: 204 | 400 | 413 | 503;
  readonly reason: string;
  readonly written: WrittenCounts;
}

/** Receives remote write 1.0 and 2.0. Senders retry a request after a 5xx, and drop it after a 4xx. */
export class RemoteWriteHandler {
  private readonly writer: SampleWriter;
  /** Each request waits for the one before it, because the writer takes one at a time. */
  private last: Promise<unknown> = Promise.resolve();

  constructor(
    sink: SeriesSink,
    private readonly metadata: MetadataSink,
    private readonly metrics: RemoteWriteReceiverMetrics,
    private readonly clock: Clock,
    valueLimit = () => 0,
  ) {
    this.writer = new SampleWriter(sink, metadata, 'sender', valueLimit);
  }

  readonly handle: ApiHandler = async ({ method, headers, body }) => {
    if (method !== 'POST') return createTextResponse(405, 'remote write uses POST', { allow: 'POST' });
    const type = messageType(headers);
    if ('unsupported' in type) return createTextResponse(415, type.unsupported);
    const outcome = this.last.then(() => runInSlices(this.receive(type.version, body)));
    this.last = outcome.catch(() => undefined);
    const { status, reason, written } = await outcome;
    const counts = type.version === 2 ? writtenHeaders(written) : {};
    if (status === 204) return { status, headers: counts, body: '' };
    return createTextResponse(status, reason, { ...counts, ...(status === 503 && RETRY_AFTER_HEADER) });
  };

  private *receive(version: 1 | 2, body: Uint8Array): Sliced<Outcome> {
    if (body.length > MAX_BODY_BYTES)
      return createErrorOutcome(413, `the request has more than ${MAX_BODY_BYTES} bytes`);
    const length = readUncompressedLength(body);
    if (length !== null && length > MAX_BODY_BYTES) {
      return createErrorOutcome(400, `the request has more than ${MAX_BODY_BYTES} bytes without compression`);
    }
    const message = length === null ? null : uncompress(body);
    if (message === null) return createErrorOutcome(400, 'the request is not compressed with snappy (block format)');
    try {
      return yield* this.write(
        version === 1 ? new WriteRequestV1(message, this.metadata) : new WriteRequestV2(message, MAX_BODY_BYTES),
      );
    } catch (error) {
      if (error instanceof WireError) return createErrorOutcome(400, `the request is not protobuf: ${error.message}`);
      throw error;
    }
  }

  private *write(request: WriteRequest): Sliced<Outcome> {
    const result = yield* this.writer.write(request, this.clock.nowMs());
    if (!result.ok) return createErrorOutcome(503, result.reason);
    const { written, rejections } = result;
    this.metrics.written(written.samples + written.histograms, rejections);
    return { status: rejections.counts.size > 0 ? 400 : 204, reason: `${rejections}`, written };
  }
}

function createErrorOutcome(status: Outcome['status'], reason: string): Outcome {
  return { status, reason, written: { samples: 0, histograms: 0, exemplars: 0 } };
}

/** Returns the remote write 2.0 headers with the accepted counts, which senders compare with what they sent. */
function writtenHeaders(written: WrittenCounts): Record<string, string> {
  const entries = Object.entries(written);
  return Object.fromEntries(entries.map(([kind, count]) => [`x-prometheus-remote-write-${kind}-written`, `${count}`]));
}

/** The protocol version that the headers announce, or why the message type or encoding is unsupported. */
type MessageType = { readonly version: 1 | 2 } | { readonly unsupported: string };

const MEDIA_TYPE = 'application/x-protobuf';

const VERSIONS: ReadonlyMap<string, 1 | 2> = new Map([
  ['prometheus.WriteRequest', 1],
  ['io.prometheus.write.v2.Request', 2],
]);

/** Determines the protocol version from the headers. Missing headers mean version 1.0 with Snappy. */
function messageType(headers: TextMap): MessageType {
  const encoding = headers['content-encoding'] || 'snappy';
  if (encoding.toLowerCase() !== 'snappy') {
    return { unsupported: `Content-Encoding ${encoding} is not supported, only snappy (block format)` };
  }
  const header = headers['content-type'] || MEDIA_TYPE;
  const [type = '', ...parameters] = header.split(';').map((part) => part.trim());
  const message = parameters.find((parameter) => /^proto=/i.test(parameter))?.slice('proto='.length);
  const version = VERSIONS.get(message?.replaceAll('"', '') ?? 'prometheus.WriteRequest');
  if (type.toLowerCase() === MEDIA_TYPE && version !== undefined) return { version };
  const known = [...VERSIONS.keys()].map((name) => `${MEDIA_TYPE};proto=${name}`);
  return { unsupported: `Content-Type ${header} is not supported, only ${known.join(' and ')}` };
}
