// The alertmanager.yml of a company. Each team has seven routes and two receivers.

export const TEMPLATE_FILE = 'company.tmpl';

export const TEMPLATES = `
{{ define "company.title" }}[{{ .Status | toUpper }}:{{ .Alerts.Firing | len }}] {{ .CommonLabels.alertname }}{{ end }}
{{ define "company.text" }}{{ range .Alerts }}{{ .Annotations.summary }} <{{ .Annotations.runbook_url }}|runbook>
{{ end }}{{ end }}`;

/** Returns whether a team's critical alerts inhibit its other alerts in the same cluster. */
export function hasInhibitRule(teamIndex: number): boolean {
  return teamIndex % 2 === 0;
}

/**
 * Returns the configuration, with one more route for each of `retiredNames`. Each receiver posts to its name below
 * `receiversUrl`. The long `group_interval` keeps later flushes out of the measurements.
 */
export function printConfig(
  teams: readonly string[],
  receiversUrl: string,
  retiredNames: readonly string[] = [],
): string {
  const retiredRoutes = retiredNames.map((name) => `\n    - { matchers: ['alertname="${name}"'], receiver: nobody }`);
  const inhibitingTeams = teams.filter((_, index) => hasInhibitRule(index));
  return `
templates: [${TEMPLATE_FILE}]
route:
  receiver: nobody
  group_by: [alertname, cluster, service]
  group_wait: 5s
  group_interval: 30m
  routes:${retiredRoutes.join('')}${teams.map(printRoutes).join('')}
receivers:
  - name: nobody${teams.map((team, index) => printReceivers(team, index, receiversUrl)).join('')}
inhibit_rules:${inhibitingTeams.map(printInhibitRule).join('')}
time_intervals:
  - { name: past-holiday, time_intervals: [{ years: ['2020'], months: [may], days_of_month: ['1'] }] }
`;
}

function printRoutes(team: string, index: number): string {
  const owner = index % 2 === 0 ? `team=~"${team}|${team}-legacy"` : `namespace=~"${team}-(prod|staging)(-.+)?"`;
  return `
    - matchers: ['${owner}']
      receiver: ${team}-chat
      routes:
        - { matchers: ['env=~"dev|test-.*"'], receiver: nobody }
        - { matchers: ['severity=~"critical|page"', 'env!~"staging.*"'], receiver: ${team}-pager, continue: true }
        - { matchers: ['service=~"${team}-(db|cache)-[0-9]+"'], group_by: [alertname, service] }
        - { matchers: ['alertname=~"Certificate.*|.*Backup.*"'], repeat_interval: 24h }
        - { matchers: ['severity="info"'], repeat_interval: 24h, mute_time_intervals: [past-holiday] }
        - { matchers: ['severity=~"warning|critical"'] }`;
}

function printReceivers(team: string, index: number, receiversUrl: string): string {
  const title = `'{{ template "company.title" . }}'`;
  const pagerUrl = `'${receiversUrl}/${team}-pager'`;
  const webhook = `webhook_configs: [{ url: ${pagerUrl} }]`;
  const pagerDuty = `pagerduty_configs: [{ url: ${pagerUrl}, routing_key: key-of-${team}, description: ${title} }]`;
  return `
  - name: ${team}-chat
    slack_configs:
      - api_url: ${receiversUrl}/${team}-chat
        channel: '#${team}-alerts'
        send_resolved: true
        title: ${title}
        text: '{{ template "company.text" . }} Ask in #${team}.'
  - name: ${team}-pager
    ${index % 3 === 0 ? webhook : pagerDuty}`;
}

function printInhibitRule(team: string): string {
  return `
  - source_matchers: ['team="${team}"', 'severity="critical"']
    target_matchers: ['namespace=~"${team}-.*"', 'severity=~"warning|info"']
    equal: [cluster]`;
}
