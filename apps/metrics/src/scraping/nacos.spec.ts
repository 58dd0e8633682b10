import { nullLog } from '@tocsin/common/log/log';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { machineClock } from '@tocsin/common/time/clock';
import { HttpPeer } from '@tocsin/http/testing/http-peer';
import { MetricMetadata } from '@tocsin/series-store/metric-metadata';
import { MemorySink } from '@tocsin/series-store/testing/memory-sink';
import { describe, expect, it } from 'vitest';
import { ScrapeService } from './scrape.service';
import { sampleTexts } from './testing/sample-texts';
import { parseScrapeConfigs } from './testing/scrape-configs';

/** As Micrometer writes it: every label ends with a comma. */
const PAGE = `# HELP nacos_monitor \x20
# TYPE nacos_monitor gauge
nacos_monitor{module="config",name="longPolling",} 12.0
nacos_monitor{module="naming",name="serviceCount",} 3.0
# HELP jvm_memory_used_bytes The amount of used memory
# TYPE jvm_memory_used_bytes gauge
jvm_memory_used_bytes{area="heap",id="G1 Eden Space",} 2.4117248E7
# HELP http_server_requests_seconds \x20
# TYPE http_server_requests_seconds summary
http_server_requests_seconds_count{exception="None",method="GET",outcome="SUCCESS",status="200",uri="/v1/cs/configs",} 7.0
http_server_requests_seconds_sum{exception="None",method="GET",outcome="SUCCESS",status="200",uri="/v1/cs/configs",} 0.0321
`;

describe('Nacos', () => {
  it('is scraped, and lists services to scrape', async () => {
    const nacos = await HttpPeer.start((request, response) => {
      if (request.target === '/nacos/prometheus') {
        const labels = { __meta_clusterName: 'DEFAULT', __meta_zone: 'a' };
        const groups = [{ targets: [`127.0.0.1:${nacos.port}`], labels }];
        response.setHeader('content-type', 'application/json;charset=UTF-8').end(JSON.stringify(groups));
        return;
      }
      response.setHeader('content-type', 'text/plain;version=0.0.4;charset=utf-8').end(PAGE);
    });
    const sink = new MemorySink();
    const http = { clock: machineClock, userAgent: 'test', environment: {} };
    const registry = new MetricsRegistry(false);
    const service = new ScrapeService(sink, new MetricMetadata(), http, registry, nullLog);
    const found = (selector: string) => Object.keys(sampleTexts(sink, selector, 0, ['instance'])).sort();
    try {
      service.apply(
        parseScrapeConfigs(`
global: {scrape_interval: 100ms, scrape_timeout: 100ms}
scrape_configs:
- job_name: nacos
  metrics_path: /nacos/actuator/prometheus
  static_configs: [{targets: ['127.0.0.1:${nacos.port}']}]
- job_name: services
  http_sd_configs: [{url: '${nacos.origin()}/nacos/prometheus'}]
  relabel_configs: [{source_labels: [__meta_clusterName], target_label: cluster}]
`),
      );
      await expect.poll(() => found('nacos_monitor')).toHaveLength(4);
      expect(found('{module="naming"}')).toEqual([
        'nacos_monitor cluster=DEFAULT job=services module=naming name=serviceCount',
        'nacos_monitor job=nacos module=naming name=serviceCount',
      ]);
      expect(found('http_server_requests_seconds_count{job="nacos"}')).toEqual([
        'http_server_requests_seconds_count exception=None job=nacos method=GET outcome=SUCCESS status=200 uri=/v1/cs/configs',
      ]);
    } finally {
      await service.stop();
      await nacos.stop();
    }
  });
});
