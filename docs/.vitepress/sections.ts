/** A heading of the website's sidebar, with the pages below it. */
export interface Section {
  readonly title: string;
  /** Titles by path, which is relative to `docs/` and has no `.md`. */
  readonly pages: Readonly<Record<string, string>>;
}

/** All pages of the documentation, in the order of the sidebar. The last section is a separate sidebar. */
export const SECTIONS: readonly Section[] = [
  {
    title: 'Get started',
    pages: {
      README: 'Overview',
      'quick-start': 'Quick start',
      'evaluating-rules': 'Evaluate your rules',
      prometheus: 'Connect Prometheus',
      'first-alert': 'Your first alert',
      'how-it-works': 'How it works',
      comparison: 'Comparison',
      performance: 'Performance',
    },
  },
  {
    title: 'Migrate',
    pages: {
      'shadow-mode': 'Shadow mode',
      migrating: 'From Alertmanager',
      'migrating-rules': 'Rules and metrics',
      'migrating-on-call': 'From another pager',
    },
  },
  {
    title: 'Alerts and notifications',
    pages: {
      'alerting-rules': 'Alerting rules',
      'missing-data': 'Missing data',
      'rules-on-logs': 'Rules on logs',
      routing: 'Routing',
      receivers: 'Receivers',
      webhooks: 'Receive webhooks',
      templates: 'Templates',
      silences: 'Silences',
      'silence-api': 'Silences from scripts',
      'reducing-noise': 'Reducing noise',
      testing: 'Testing',
      'web-ui': 'Web UI',
    },
  },
  {
    title: 'On call',
    pages: { 'on-call': 'Escalation policies', paging: 'Paging', shifts: 'Shifts', reports: 'Reports' },
  },
  {
    title: 'Metrics',
    pages: { scraping: 'Scraping', pushing: 'Pushing', 'remote-write': 'Remote write', 'metrics-storage': 'Storage' },
  },
  {
    title: 'Run in production',
    pages: {
      install: 'Install',
      running: 'Run on one server',
      kubernetes: 'Kubernetes',
      'high-availability': 'High availability',
      security: 'Security',
      'access-control': 'Access control',
      'single-sign-on': 'Single sign-on',
      monitoring: 'Monitor Tocsin',
      sizing: 'Sizing',
      backup: 'Back up and restore',
      upgrading: 'Upgrade',
      stability: 'Stable and untested parts',
    },
  },
  {
    title: 'Troubleshoot',
    pages: { explain: 'Explain an alert', mcp: 'Connect an AI agent', troubleshooting: 'Troubleshooting' },
  },
  {
    title: 'Reference',
    pages: {
      'reference/cli': 'Commands and flags',
      'reference/alertmanager-yml': 'alertmanager.yml',
      'reference/receivers/common': 'Receivers',
      'reference/severity': 'Severity',
      'reference/messages': "Tocsin's messages",
      'reference/templates': 'Templates',
      'reference/oncall-yml': 'oncall.yml',
      'reference/silences': 'Planned silences',
      'reference/shifts': 'Overrides and handoffs',
      'reference/access-yml': 'access.yml',
      'reference/prometheus-yml': 'prometheus.yml',
      'reference/rules': 'Rule files',
      'reference/test-files': 'Test files',
      'reference/backtest': 'Backtest',
      'reference/report': 'Report',
      'reference/api': 'HTTP API',
      'reference/promql': 'PromQL',
      'reference/kubernetes': 'Kubernetes details',
      'reference/metrics': "Tocsin's own metrics",
      'reference/alerts': 'Alerts about Tocsin',
      'reference/health-checks': 'Health checks',
      'reference/explanations': 'Explanations',
      'reference/missing-data': 'Missing data',
      'reference/redis': 'Redis',
      'reference/metrics-store': 'Metrics store',
      'reference/web-ui': 'Web UI',
      'reference/shadow-mode': 'Shadow mode',
      'reference/failures': 'Failure modes',
      'reference/compatibility': 'Compatibility',
    },
  },
  {
    title: 'For contributors',
    pages: {
      'contributing/architecture': 'Architecture',
      'contributing/recipes': 'Recipes',
      'contributing/add-a-feature': 'Add a feature',
      'contributing/testing': 'Testing',
      'contributing/conventions': 'Conventions',
      'contributing/tooling': 'Tooling',
      'contributing/internals': 'Internals',
      'contributing/writing': 'Writing guide',
      'contributing/benchmarks': 'Benchmarks',
      'contributing/threat-model': 'Threat model',
      'contributing/releasing': 'Releasing',
      'contributing/adr/README': 'Decisions',
    },
  },
];
