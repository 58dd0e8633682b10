/** 100 targets with 1,000 series each, in a process of their own: one server on many addresses of this machine. */
import { createServer } from 'node:http';
import { gzipSync } from 'node:zlib';
import { getPort } from '../support/get-port';

const SERIES = 1_000;
const names = Array.from({ length: SERIES }, (_, at) => {
  const path = `/api/v1/orders/${at % 50}`;
  const labels = `cluster="eu-1",code="200",container="api",endpoint="http",method="get",namespace="shop",path="${path}"`;
  return { metric: `metric_${Math.floor(at / 50)}_total`, text: `{${labels},pod="api-${at}"}` };
});

/** Half of the series are constant, three eighths are counters, one eighth is noisy. */
function valueOf(series: number, seconds: number): string {
  const kind = series % 8;
  if (kind < 4) return String(series);
  return kind < 7 ? String(series * 100 + Math.floor(seconds) * kind) : (Math.sin(series + seconds) * 100).toFixed(2);
}

function pageAt(seconds: number): Buffer {
  let page = '';
  names.forEach(({ metric, text }, series) => {
    if (series % 50 === 0) page += `# HELP ${metric} Number of requests by path.\n# TYPE ${metric} counter\n`;
    page += `${metric}${text} ${valueOf(series, seconds)}\n`;
  });
  return gzipSync(page, { level: 1 });
}

const server = createServer((_, response) => {
  const headers = { 'content-type': 'text/plain; version=0.0.4; charset=utf-8', 'content-encoding': 'gzip' };
  response.writeHead(200, headers).end(pageAt(Date.now() / 1_000));
});
server.keepAliveTimeout = 120_000;
server.listen(0, '0.0.0.0', () => process.send?.({ port: getPort(server.address()) }));
process.on('disconnect', () => process.exit());
