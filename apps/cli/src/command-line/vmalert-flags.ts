/** What to do instead of each flag of vmalert that Tocsin lacks. The first match counts. */
const ADVICE: readonly (readonly [name: RegExp, advice: string])[] = [
  [/\.showURL$/, 'not needed, because Tocsin always shows URLs, and hides their secrets'],
  [/\.(?:idleConnTimeout|maxIdleConnections|disableKeepAlive)$/, 'not needed, because Tocsin manages its connections'],
  [/^remoteRead\./, 'not needed, because Tocsin stores the state of its rules'],
  [/^remoteWrite\.disablePathAppend$/, 'use --remote-write.url, which takes the URL as it is'],
  [/^remoteWrite\.basicAuth\./, 'set url and basic_auth under remote_write in prometheus.yml'],
  [/^remoteWrite\./, 'set the URL and its options under remote_write in prometheus.yml'],
  [/^datasource\.queryStep$/, 'add the parameter to --datasource.url, as in ?step=5m'],
  [/^datasource\.roundDigits$/, 'add the parameter to --datasource.url, as in ?round_digits=3'],
  [/^datasource\.disableStepParam$/, 'not needed, because Tocsin sends no step with the query of a rule'],
  [/^datasource\.queryTimeAlignment$/, 'set eval_offset in a rule group to choose when it runs'],
  [/^datasource\.appendTypePrefix$/, 'add /prometheus to --datasource.url'],
  [/^notifier\.(?:basicAuth|bearerToken|oauth2|tls|headers)/, 'use --notifier.http-config-file'],
  [/^notifier\.(?:config|sendTimeout|suppressDuplicateTargetErrors)$/, 'use alerting.alertmanagers in prometheus.yml'],
  [/^notifier\.blackhole$/, 'leave out --notifier.url, and set --notifier.queue=never'],
  [/^evaluationInterval$/, 'set global.evaluation_interval in prometheus.yml'],
  [/^external\.label$/, 'set global.external_labels in prometheus.yml'],
  [/^datasource\.lookback$/, 'use --rules.query-offset'],
  [/^rule\.defaultRuleType$/, 'use --rule.language=logsql for vlogs'],
  [/^rule\.validateExpressions$/, 'use --rule.language=any to turn the validation off'],
  [/^rule\.validateTemplates$/, 'not needed, because Tocsin always validates templates'],
  [/^rule\.resultsLimit$/, 'set limit in each rule group'],
  [/^rule\.maxResolveDuration$/, 'not supported; an alert is valid for four intervals or resend delays'],
  [/^rule\.updateEntriesLimit$/, 'not needed, because tocsin rules evaluations always shows the latest evaluations'],
  [/^rule\.stripFilePath$/, 'not supported; use --access.file to limit who can see the rules'],
  [/^group\.maxStartDelay$/, 'set eval_offset in a rule group to choose when it runs'],
  [/^disableAlertgroupLabel$/, 'not needed, because only --rule.alertgroup-label adds that label'],
  [/^(?:rule\.)?configCheckInterval$/, 'use --config.watch-directory, or reload with SIGHUP or POST /-/reload'],
  [/^dryRun$/, 'use tocsin check rules'],
  [/^replay\./, 'use tocsin rules replay'],
  [/^envflag\./, 'not needed, because Tocsin always reads environment variables such as TOCSIN_DATASOURCE_URL'],
  [/^loggerFormat$/, 'use --log.format'],
  [/^logger[A-Z]/, 'use --log.level and --log.format'],
  [/^(?:httpAuth\.|tls(?:$|[A-Z]))|AuthKey$/, 'set up TLS and passwords with --web.config.file'],
  [/^http\.pathPrefix$/, 'let your proxy remove the prefix, and add it to --external.url'],
  [/^(?:http|fs|filestream)\.|^internString/, "not needed, because it tunes vmalert's internals"],
  [/^promscrape\./, 'set up the discovery of notifiers under alerting.alertmanagers in prometheus.yml'],
  [/^pushmetrics\./, 'not supported; scrape /metrics instead'],
  [/^(?:clusterMode$|defaultTenant\.)/, 'run one evaluator for each tenant, with the tenant in its URLs'],
  [/^enableTCP6$/, 'not needed, because IPv6 is always on'],
  [/^memory\.allowed/, 'not needed, because Tocsin has no caches to size'],
  [/^(?:license|eula$)/, 'not needed, because Tocsin has no license key'],
];

/** Returns the replacement for a flag of vmalert, or why it isn't needed. Null if the flag isn't known. */
export function findVmalertAdvice(name: string): string | null {
  return ADVICE.find(([pattern]) => pattern.test(name))?.[1] ?? null;
}

/** A comma after a rule file's name, or before an absolute path or URL, unless it is in braces as in `{a.yml,b.yml}`. */
const RULE_SEPARATOR = /(?:(?<=\.ya?ml|\.rules|[*}]),|,(?=\/|https?:\/\/))(?![^{]*\})/;

/** Splits one of vmalert's comma-separated lists. A comma in the middle of a URL or a file name stays. */
export function splitVmalertList(typedName: string, value: string): string[] {
  if (typedName === 'notifier.url') return value.split(/,(?=https?:\/\/)/);
  if (typedName === 'rule') return value.split(RULE_SEPARATOR);
  return [value];
}

/**
 * Converts the value of a flag that was typed with vmalert's name. vmalert appends the path to `-remoteWrite.url`, so
 * this does too, but only for a base URL, because a complete URL has always worked with that spelling.
 */
export function convertVmalertValue(typedName: string, value: string): string {
  const url = typedName === 'remoteWrite.url' ? URL.parse(value) : null;
  if (url === null) return value;
  const path = url.pathname.replace(/\/$/, '');
  if (path !== '' && !path.endsWith('/prometheus')) return value;
  url.pathname = `${path}/api/v1/write`;
  return url.href;
}
