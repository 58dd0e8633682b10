import { Injectable } from '@nestjs/common';
import type { SetupProblem } from '@tocsin/api/health';
import { OnStart, OnStop } from '@tocsin/common/lifecycle/lifecycle.service';
import { Clock } from '@tocsin/common/time/clock';
import { PeriodicTask } from '@tocsin/common/time/periodic-task';
import { runInSlices } from '@tocsin/common/time/slices';
import { SlowCheck } from '@tocsin/common/time/slow-check';
import { formatFinding } from '@tocsin/config/yaml-document';
import { InstanceRegistry } from '@tocsin/state/instance/instance-registry';
import { checkLossySettings } from '@tocsin/state/instance/member-report';
import { Platform } from '@tocsin/state/instance/platform';
import { OutageMode } from '../../cluster/outage-mode';
import { PublishedHealth } from '../../cluster/replica-health';
import { encodeRuleVersions, RULE_VERSIONS, RuleDifferences } from '../../cluster/rule-versions';
import { ConfigOptions } from '../../config/config.loader';
import { ActiveFiles } from '../../config/evaluator-files.loader';
import { ClusterRules } from '../../rules/kubernetes/cluster-rules.service';
import { ActiveRules } from '../../rules/active-rules';
import type { RuleGroup } from '../../rules/rule-group';
import { CombinedAlertSender } from '../../sending/combined-alert.sender';
import { getLabeling, hashLabeling } from '../../sending/labeling';
import { SendingOptions } from '../../sending/own-notifiers.client';
import { checkResources, checkRuleVersions } from './evaluator-setup';
import { RuleInputsService } from './rule-inputs.service';

/** How often a member of a cluster checks its setup, so that the notifiers can report its problems. */
const INTERVAL_MS = 1_000;

/** Finds the mistakes in this evaluator's setup that can keep alerts from arriving, and publishes them (ADR 69). */
@Injectable()
export class EvaluatorSetupService {
  private readonly versions;
  private readonly differences = new RuleDifferences();
  private versionProblems: readonly SetupProblem[] = [];
  private readonly updates: PeriodicTask;

  constructor(
    private readonly options: ConfigOptions,
    private readonly sendingOptions: SendingOptions,
    private readonly active: ActiveFiles,
    private readonly rules: ActiveRules,
    private readonly clusterRules: ClusterRules,
    private readonly inputs: RuleInputsService,
    private readonly sender: CombinedAlertSender,
    private readonly instances: InstanceRegistry,
    private readonly outage: OutageMode,
    private readonly published: PublishedHealth,
    private readonly platform: Platform,
    private readonly clock: Clock,
  ) {
    this.versions = new SlowCheck(clock, (groups: readonly RuleGroup[]) => runInSlices(encodeRuleVersions(groups)));
    this.updates = new PeriodicTask({ clock, delayMs: () => INTERVAL_MS, round: () => this.update() });
  }

  @OnStart('intake')
  start(): void {
    if (this.platform.backend.kind === 'redis') this.updates.startNow();
  }

  @OnStop('intake', 'setup checks')
  stop(): void {
    void this.updates.stop();
  }

  /** Checks the setup again. Takes at most a second. */
  async update(): Promise<void> {
    const { groups, config, files, resources } = this.active;
    this.published.labelingHash = hashLabeling(getLabeling(this.rules));
    const [inputProblems] = await Promise.all([this.inputs.check(groups, files.rulePatterns), this.compareRules()]);
    const lossy = config.warnings.filter(({ losesAlerts }) => losesAlerts);
    const setupProblems = [
      ...inputProblems,
      ...this.versionProblems,
      ...checkResources(resources.errors, this.clusterRules.isCurrent()),
      ...checkLossySettings(lossy.map((finding) => formatFinding(this.options.configFile ?? '', finding))),
    ];
    const hasAlerts = groups.some(({ rules }) => rules.some(({ kind }) => kind === 'alerting'));
    const sending = this.sender.describeSending(this.sendingOptions);
    this.published.setup = hasAlerts ? { setupProblems, sending } : { setupProblems };
  }

  private async compareRules(): Promise<void> {
    const { groups, files, resources } = this.active;
    // Losing sight of the others doesn't end a difference.
    if (this.platform.backend.kind !== 'redis' || !this.outage.isAvailable || this.outage.isInOutageMode) return;
    // The last valid files were saved with expanded variables. The check of the last reload fails for them instead.
    const comparable = files.ruleFileErrors.length > 0 ? resources.groups : groups;
    const own = await this.versions.read(comparable, Infinity);
    if (own === null) return;
    this.published.ruleVersions = own;
    const peers = this.instances.live().filter(({ name }) => name !== this.instances.self.name);
    const others = peers.map(({ details }) => details?.[RULE_VERSIONS] ?? '');
    this.versionProblems = checkRuleVersions(this.differences.compare(comparable, own, others, this.clock.nowMs()));
  }
}
