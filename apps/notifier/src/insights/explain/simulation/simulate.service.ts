import { Injectable } from '@nestjs/common';
import { joinErrorLines } from '@tocsin/common/errors/input-errors';
import type { BuildInfo } from '@tocsin/common/metrics/build-info';
import { MetricsRegistry } from '@tocsin/common/metrics/registry.metrics';
import { runInSlices } from '@tocsin/common/time/slices';
import { formatFinding } from '@tocsin/config/yaml-document';
import { type Result, toFailure } from '@tocsin/go/failure';
import type { MatcherMode } from '@tocsin/labels/matchers/parse-matchers';
import { decodeConfig } from '../../../config/check-config';
import { compileConfig } from '../../../config/compile-config';
import type { NotifierConfig } from '../../../config/notifier-config';
import { NotifierMetrics } from '../../../dispatch/notifier.metrics';
import { SimulatedNotifier } from './simulated-notifier.task';
import type { Scenario, Simulation, SimulationResult } from './simulation';

/** A parsed configuration, or its errors with one line each. */
type SimulatedConfig = Result<{ config: NotifierConfig }>;

/** Runs simulations on the calling thread. A server must use `PreviewClient` instead, which runs them in a worker. */
@Injectable()
export class SimulateService {
  /** The pipeline's services require a metrics object. This one is never exposed for scraping. */
  private readonly metrics: NotifierMetrics;

  constructor(
    private readonly matcherMode: MatcherMode,
    build: BuildInfo,
  ) {
    this.metrics = new NotifierMetrics(new MetricsRegistry(false), build);
  }

  /** Parses the text of a configuration file. Other files that it names are not read. */
  async prepareConfig(text: string): Promise<SimulatedConfig> {
    const read = await runInSlices(decodeConfig(text, this.matcherMode));
    if (read.ok) return { ok: true, config: compileConfig(read.file, text) };
    return toFailure(joinErrorLines(read.findings.map((finding) => formatFinding('config', finding))));
  }

  simulate(config: NotifierConfig, scenario: Scenario): Promise<Simulation> {
    return new SimulatedNotifier(config, scenario, this.metrics).run();
  }

  /** Runs an untrusted scenario, and stops it if it exceeds `maxWork` (see `MAX_WORK`). */
  simulateWithin(maxWork: number, config: NotifierConfig, scenario: Scenario): Promise<SimulationResult> {
    return new SimulatedNotifier(config, scenario, this.metrics).runWithin(maxWork);
  }
}
