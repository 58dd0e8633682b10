import { nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { FakeClock } from '@tocsin/common/testing/fake-clock';
import type { Clock } from '@tocsin/common/time/clock';
import type { ApiRequest, ApiResponse } from '@tocsin/http/server/api-handler';
import { type Labels, formatLabelSet } from '@tocsin/labels/label-set';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import { MemorySink } from '@tocsin/series-store/testing/memory-sink';
import { MemoryStore } from '@tocsin/state/disk/disk-table';
import { QueryRunner } from '../../requests/query-runner.service';
import { DiskPushedGroupStore } from '../disk-pushed-group.store';
import { PushHandler } from '../push.handler';
import type { PushedGroupStore } from '../pushed-group.store';
import { PushedGroupsService } from '../pushed-groups.service';
import { PushingMetrics } from '../pushing.metrics';

export const INTERVAL_MS = 15_000;

interface PushInstanceOptions {
  readonly store: PushedGroupStore;
  readonly sink: MemorySink;
  readonly clock: Clock;
  readonly isWipeAllowed: boolean;
  readonly retentionMs: number;
  readonly maxBytes: number;
}

/** The push API of one instance, with its series in memory. */
export class PushInstance {
  readonly sink: MemorySink;
  readonly metadata = new MetricMetadata();
  readonly registry = new MetricsRegistry(false);
  readonly service: PushedGroupsService;
  readonly handler: PushHandler;

  constructor({
    store = new DiskPushedGroupStore(new MemoryStore()),
    sink = new MemorySink(),
    clock = new FakeClock(0),
    isWipeAllowed = true,
    retentionMs = 0,
    maxBytes = Infinity,
  }: Partial<PushInstanceOptions> = {}) {
    this.sink = sink;
    const options = { intervalMs: INTERVAL_MS, retentionMs, maxBytes };
    this.service = new PushedGroupsService(options, store, sink, this.metadata, clock, nullLog);
    const metrics = new PushingMetrics(this.registry, this.service);
    const status = { startedAtMs: 0, build: { version: '1' } };
    this.handler = new PushHandler(
      this.service,
      metrics,
      { isWipeAllowed, status },
      new QueryRunner(clock, { timeoutMs: 1e9, maxConcurrency: 1 }),
    );
  }

  /** `PUT /metrics/job/a`, with a body. */
  async request(
    line: string,
    body: string | Uint8Array = '',
    headers: ApiRequest['headers'] = {},
  ): Promise<ApiResponse> {
    const [method = '', path = ''] = line.split(' ');
    return this.handler.handle({ method, path, search: '', headers, body: Buffer.from(body) });
  }

  /** `STATUS BODY` of the response, without the line of advice. */
  async ask(...request: Parameters<PushInstance['request']>): Promise<string> {
    const { status, body } = await this.request(...request);
    const text = `${status} ${Buffer.from(body).toString()}`.trimEnd();
    return status === 400 ? text.split('\n')[0]! : text;
  }

  /** All samples of the series with this name: `{labels} value@seconds …`. */
  samples(name: string): string[] {
    const { series } = this.sink;
    const numbers = series.select([{ name: '__name__', operator: '=', value: name }]);
    return numbers.map((number) => {
      const samples = new SampleColumns();
      series.read(number, -Infinity, Infinity, samples);
      const texts = Array.from({ length: samples.length }, (_, at) => {
        return `${samples.isStale(at) ? 'stale' : samples.values[at]}@${samples.timesMs[at]! / 1000}`;
      });
      return `${formatLabelSet(withoutName(series.labels(number)))} ${texts.join(' ')}`;
    });
  }

  /** The pushed metrics, as `GET /metrics` returns them, without help and types and those about the groups. */
  async page(): Promise<string[]> {
    const text = await this.ask('GET /metrics');
    return text
      .replace(/^200 ?/, '')
      .split('\n')
      .filter((line) => !line.startsWith('#') && !/^push_(?:failure_)?time_seconds\{/.test(line) && line !== '');
  }
}

function withoutName({ __name__: _, ...labels }: Labels): Labels {
  return labels;
}
