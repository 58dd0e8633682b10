import { renameSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { freePort } from '@tocsin/common/testing/free-port';
import { SampleColumns } from '@tocsin/promql-engine/sample-columns';
import { TempDirectory } from '../temp-directory';
import { writeSeries, type WrittenSeries } from '../write-series';
import { getValueAt, type Moment, type Situation } from './situations';

const SCRAPE_INTERVAL_MS = 3_000;
const DISCOVERY_INTERVAL_MS = 500;

/** Plays the targets of situations. It serves their metrics, writes their files for service discovery, and sends by remote write. */
export class SituationTargets {
  private readonly startedAtMs = Date.now();
  private eventAtMs = Infinity;
  private readonly server = createServer((request, response) => this.serve(request, response));
  private readonly directory = new TempDirectory();
  private readonly discoveredByJob = new Map<string, string>();
  private readonly timers: NodeJS.Timeout[] = [];

  private constructor(
    private readonly situations: readonly Situation[],
    private readonly port: number,
  ) {}

  static async start(situations: readonly Situation[]): Promise<SituationTargets> {
    const targets = new SituationTargets(situations, await freePort());
    await new Promise<void>((resolve) => targets.server.listen(targets.port, '127.0.0.1', resolve));
    targets.updateDiscovery();
    targets.timers.push(setInterval(() => targets.updateDiscovery(), DISCOVERY_INTERVAL_MS));
    return targets;
  }

  /** Changes all targets at the same time. Scrapers must then be reloaded with the new `listScrapeConfigs`. */
  beginEvent(): void {
    this.eventAtMs = Date.now();
  }

  /** Returns the section `scrape_configs` as it should be now. */
  listScrapeConfigs(): object[] {
    const isReloaded = this.eventAtMs < Infinity;
    return this.situations.flatMap(({ name, targets, discovered, afterReload, scrapeConfig, isWritten }) => {
      const letters = isReloaded && afterReload !== undefined ? afterReload : Object.keys(targets).join('');
      if (isWritten || letters === null) return [];
      const job = { job_name: name, scrape_interval: `${SCRAPE_INTERVAL_MS}ms`, ...scrapeConfig };
      if (discovered === undefined) return { ...job, static_configs: this.listTargetGroups(name, letters) };
      return { ...job, file_sd_configs: [{ files: [this.directory.file(`${name}.json`)], refresh_interval: '5s' }] };
    });
  }

  /** Sends the samples of the targets that are not scraped to these base URLs, until `stop`. */
  startRemoteWrite(urls: readonly string[]): void {
    const write = (): void => {
      const series = this.listWrittenSeries();
      // A lost request is like a failed scrape, which the situations must tolerate anyway.
      for (const url of urls) writeSeries(url, series).catch(() => undefined);
    };
    this.timers.push(setInterval(write, SCRAPE_INTERVAL_MS));
  }

  async stop(): Promise<void> {
    for (const timer of this.timers) clearInterval(timer);
    this.server.closeAllConnections();
    await new Promise((resolve) => this.server.close(resolve));
    await this.directory.stop();
  }

  private now(): Moment {
    const nowMs = Date.now();
    return { nowMs, ageS: (nowMs - this.startedAtMs) / 1_000, sinceEventS: (nowMs - this.eventAtMs) / 1_000 };
  }

  private serve(request: IncomingMessage, response: ServerResponse): void {
    const [, job, letter] = request.url!.split('/');
    const situation = this.situations.find(({ name }) => name === job)!;
    const text = getValueAt(situation.targets[letter!] ?? null, this.now());
    response.writeHead(text === null ? 503 : 200, { 'content-type': 'text/plain; version=0.0.4' });
    response.end(text ?? '');
  }

  private listTargetGroups(job: string, letters: string): object[] {
    return Array.from(letters, (letter) => ({
      targets: [`127.0.0.1:${this.port}`],
      labels: { instance: `${job}-${letter}`, __metrics_path__: `/${job}/${letter}` },
    }));
  }

  private updateDiscovery(): void {
    for (const { name, discovered } of this.situations) {
      if (discovered === undefined) continue;
      const letters = getValueAt(discovered, this.now());
      if (letters === this.discoveredByJob.get(name)) continue;
      this.discoveredByJob.set(name, letters);
      // A scraper must never read half a file.
      const draft = this.directory.write('draft', JSON.stringify(this.listTargetGroups(name, letters)));
      renameSync(draft, this.directory.file(`${name}.json`));
    }
  }

  private listWrittenSeries(): WrittenSeries[] {
    const moment = this.now();
    const series: WrittenSeries[] = [];
    for (const { name: job, targets } of this.situations.filter(({ isWritten }) => isWritten)) {
      for (const [letter, metrics] of Object.entries(targets)) {
        const lines = getValueAt(metrics, moment)?.trim().split('\n') ?? [];
        for (const line of lines) {
          const [metric, value] = line.split(' ');
          const samples = new SampleColumns();
          samples.append(moment.nowMs, Number(value));
          series.push({ labels: { __name__: metric!, instance: `${job}-${letter}`, job }, samples });
        }
      }
    }
    return series;
  }
}
