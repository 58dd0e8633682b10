import { compress } from '@tocsin/common/snappy/snappy';
import { freePort } from '@tocsin/common/testing/free-port';
import { encodeLabels, encodeWriteRequest } from '@tocsin/remote-write/write-request';
import { Gauge } from 'prom-client';
import { afterAll, describe, expect, it } from 'vitest';
import { RunningProcess } from '../../support/process';
import { Prometheus } from '../../support/prometheus';
import { RemoteWriteReceiver } from '../../support/remote-write-receiver';
import { Started, type Stoppable } from '../../support/started';
import { TempDirectory } from '../../support/temp-directory';
import { waitFor } from '../../support/wait-for';

const started = new Started();
afterAll(() => started.stopAll());

/** Starts a sender that scrapes an address every second and writes to a URL. */
type StartSender = (address: string, url: string) => Promise<Stoppable>;

const prometheus: StartSender = (address, url) => {
  const metadata = { send: true, send_interval: '1s' };
  return Prometheus.start({
    scrape: address,
    remoteWrite: [{ url, metadata_config: metadata, queue_config: { batch_send_deadline: '500ms' } }],
  });
};

const vmagent: StartSender = async (address, url) => {
  const directory = new TempDirectory();
  const config = {
    scrape_configs: [{ job_name: 'test', scrape_interval: '1s', static_configs: [{ targets: [address] }] }],
  };
  const process = await RunningProcess.spawn({
    command: 'vmagent',
    args: [
      `-promscrape.config=${directory.write('vmagent.yml', JSON.stringify(config))}`,
      `-remoteWrite.url=${url}`,
      '-remoteWrite.queues=1',
      `-remoteWrite.tmpDataPath=${directory.file('data')}`,
      `-httpListenAddr=127.0.0.1:${await freePort()}`,
    ],
  });
  return {
    async stop() {
      await process.stop(20_000);
      await directory.stop();
    },
  };
};

describe('remote write receiver', () => {
  it.each([
    ['Prometheus', prometheus],
    ['vmagent', vmagent],
  ])('stores what %s scrapes and sends', async (_, startSender) => {
    const receiver = await started.add(RemoteWriteReceiver.start());
    const { registry, address } = receiver;
    const gauge = new Gauge({ name: 'level', help: 'Level of "oil"', labelNames: ['tank'], registers: [registry] });
    gauge.set({ tank: 'a\\b' }, 1.5);
    await started.add(startSender(address, receiver.url));
    const common = { instance: address, job: 'test' };
    const values = () => receiver.values({ __name__: 'level', tank: 'a\\b', ...common }) ?? [];
    await waitFor('two samples', () => values().length >= 2);
    gauge.set({ tank: 'a\\b' }, -2e-7);
    await waitFor('the new value', () => values().includes(-2e-7));
    gauge.reset();
    await waitFor('the end of the series', () => values().at(-1) === 'stale');
    expect(new Set(values())).toEqual(new Set([1.5, -2e-7, 'stale']));
    expect(receiver.values({ __name__: 'up', ...common })).toContain(1);
    expect(receiver.rejections).toEqual([]);
    if (startSender === prometheus) {
      const entry = { type: 'gauge', help: 'Level of "oil"', unit: '' };
      await waitFor('metadata', () => receiver.metadata.entries.has('level'));
      expect(receiver.metadata.entries.get('level')).toEqual([entry]);
    }
  });

  it('stores everything that vmagent scraped while it was unavailable', async () => {
    const receiver = await started.add(RemoteWriteReceiver.start());
    let scrapes = 0;
    const collect = function (this: Gauge): void {
      this.set(++scrapes);
    };
    new Gauge({ name: 'scrapes', help: 'Scrapes of this page', registers: [receiver.registry], collect });
    await started.add(vmagent(receiver.address, receiver.url));
    const values = () => receiver.values({ __name__: 'scrapes', instance: receiver.address, job: 'test' }) ?? [];
    await waitFor('the first samples', () => values().length >= 2);
    receiver.isAvailable = false;
    const last = scrapes + 8;
    await waitFor('scrapes during the outage', () => scrapes >= last);
    receiver.isAvailable = true;
    await waitFor('later samples', () => Number(values().at(-1)) > last);
    expect(values()).toEqual(Array.from(values(), (_, at) => at + 1));
    expect(receiver.rejections).toEqual([]);
  });

  it('stores what two workers of iLogtail send, whose samples may arrive in the wrong order', async () => {
    const receiver = await started.add(RemoteWriteReceiver.start({ lateMs: 10_000 }));
    const headers = {
      authorization: `Basic ${btoa('user:password')}`,
      'content-encoding': 'snappy',
      'content-type': 'application/x-protobuf',
      'x-prometheus-remote-write-version': '0.1.0',
    };
    const nowMs = Date.now();
    for (const atMs of [nowMs, nowMs - 5_000]) {
      const samples = Array.from({ length: 1_000 }, (_, value) => {
        return { labels: encodeLabels({ __name__: 'lines', file: `${value}` }), value };
      });
      const body = Buffer.from(compress(encodeWriteRequest(samples, atMs)));
      expect((await fetch(receiver.url, { method: 'POST', headers, body })).status).toBe(204);
    }
    expect(receiver.values({ __name__: 'lines', file: '999' })).toEqual([999, 999]);
  });
});
