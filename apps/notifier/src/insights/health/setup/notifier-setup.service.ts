import { Injectable } from '@nestjs/common';
import type { SetupProblem } from '@tocsin/api/health';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { SlowCheck } from '@tocsin/common/time/slow-check';
import { Platform } from '@tocsin/state/instance/platform';
import { ActiveConfig } from '../../../config/active-config';
import { ConfigFileOptions } from '../../../config/config-file-options';
import type { NotifierConfig } from '../../../config/notifier-config';
import { readSecretFile } from '../../../receivers/sending/secret-file.loader';
import { ShadowReports } from '../../shadow/shadow.controller';
import { checkClocks, checkIgnoredSettings, checkLint, checkSecretFiles, type UnreadableFile } from './notifier-setup';
import { listSecretFiles } from './secret-files';

/** How often a member of a cluster checks its setup, so that the others can report its problems. */
const INTERVAL_MS = 2_000;

/** The more receivers there are, the longer the result of reading their files is reused. */
const KEEP_MS_PER_RECEIVER = 10;

/** Finds the mistakes in this notifier's setup that can keep alerts from arriving (ADR 69). */
@Injectable()
export class NotifierSetupService {
  /** The result of the last `update`. */
  problems: readonly SetupProblem[] = [];
  private readonly secretFiles;
  private readonly updates: PeriodicTask;

  constructor(
    private readonly options: ConfigFileOptions,
    private readonly active: ActiveConfig,
    private readonly shadowReports: ShadowReports,
    private readonly platform: Platform,
    clock: Clock,
  ) {
    this.secretFiles = new SlowCheck(clock, findUnreadableFiles);
    this.updates = new PeriodicTask({ clock, delayMs: () => INTERVAL_MS, round: () => this.update() });
  }

  @OnStart('workers')
  start(): void {
    if (this.platform.backend.kind === 'redis') this.updates.startNow();
  }

  @OnStop('intake', 'setup checks')
  stop(): void {
    void this.updates.stop();
  }

  /** Checks the setup again. Takes at most a second. */
  async update(): Promise<void> {
    const { config } = this.active;
    const { backend } = this.platform;
    // A shadow sends nothing, and usually runs without Alertmanager's secret files.
    const isShadow = this.shadowReports.getReport() !== null;
    this.problems = [
      ...(isShadow ? [] : await this.checkReceivers(config)),
      ...checkIgnoredSettings(config.lint, this.options.configFile),
      ...(backend.kind === 'redis' ? checkClocks(backend.skewMs()) : []),
    ];
  }

  private async checkReceivers(config: NotifierConfig): Promise<SetupProblem[]> {
    const unreadable = await this.secretFiles.read(config, KEEP_MS_PER_RECEIVER * config.receivers.length);
    return [...checkSecretFiles(unreadable), ...checkLint(config, this.options.configFile)];
  }
}

/** Reads one file at a time, so that a hanging disk can't occupy all threads that notifications need. */
async function findUnreadableFiles(config: NotifierConfig): Promise<UnreadableFile[]> {
  const unreadable: UnreadableFile[] = [];
  for (const file of listSecretFiles(config)) {
    const read = await readSecretFile(file.path);
    if (!read.ok) unreadable.push({ ...file, error: read.error });
  }
  return unreadable;
}
