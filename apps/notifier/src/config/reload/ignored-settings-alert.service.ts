import { Injectable } from '@nestjs/common';
import { formatFindings } from '@tocsin/config/yaml-document';
import { Platform } from '@tocsin/state/instance/platform';
import { OwnAlertsService } from '../../ingest/own-alerts.service';
import { ActiveConfig } from '../active-config';
import type { LintFinding } from '../notifier-config';

/** The number of settings that the alert's description lists. */
const MAX_LISTED = 5;

/** Raises the built-in alert `TocsinSettingsIgnored` while the running configuration ignores a setting (ADR 34). */
@Injectable()
export class IgnoredSettingsAlertService {
  /** Fires, extends, or resolves the alert. Never throws; the next refresh tries again. */
  readonly update: () => Promise<void>;

  constructor(active: ActiveConfig, ownAlerts: OwnAlertsService, { hostname }: Platform) {
    const labels = { alertname: 'TocsinSettingsIgnored', instance: hostname, severity: 'warning' };
    this.update = ownAlerts.register(labels, () => {
      const ignored = active.config.lint.filter(({ code }) => code === 'setting-ignored');
      return ignored.length > 0 ? describeIgnored(hostname, ignored) : null;
    });
  }
}

function describeIgnored(hostname: string, ignored: readonly LintFinding[]): Record<string, string> {
  const listed = formatFindings('alertmanager.yml', ignored.slice(0, MAX_LISTED));
  const others = ignored.length > MAX_LISTED ? '\nFor the others, search the log for "setting-ignored".' : '';
  return {
    summary: `The notifier on ${hostname} ignores settings of the on-call file or the extensions`,
    description: `People may not be paged. Correct or remove these settings:\n${listed}${others}`,
  };
}
