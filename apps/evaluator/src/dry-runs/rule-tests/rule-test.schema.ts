import { parseWrittenTime } from '@tocsin/common/time/written-time';
import {
  bool,
  custom,
  type Decoded,
  type Decoder,
  duration,
  float,
  list,
  listOrEmpty,
  map,
  mapOrEmpty,
  object,
  string,
  withDefault,
} from '@tocsin/config/decode';
import { decodeYaml } from '@tocsin/config/decode-yaml';
import type { InvalidYaml } from '@tocsin/config/yaml-document';
import type { Result } from '@tocsin/go/failure';
import { quote } from '@tocsin/go/text/quote';
import { compileRegex } from '@tocsin/go/text/regex';
import type { Labels } from '@tocsin/labels/label-set';
import { isScalar } from 'yaml';

const text = withDefault(string, '');
const texts = mapOrEmpty(string);
const names = withDefault(list(string), [] as readonly string[]);
const time = withDefault(duration, 0);

/** Seconds since 1970, or a date, which is in UTC unless it has an offset. */
const startTime = custom(string, (written, report) => {
  const seconds = Number(written);
  if (written.trim() !== '' && Number.isFinite(seconds)) return Math.round(seconds * 1000);
  return parseWrittenTime(written)?.ms ?? report(`cannot parse ${quote(written)} to a valid timestamp`);
});

const inputSeries = object({ series: text, values: text });

const expectedAlert = object({ exp_labels: texts, exp_annotations: texts });

const alertTest = object({ eval_time: time, alertname: text, exp_alerts: listOrEmpty(expectedAlert) });

const expectedSample = object({ labels: text, value: withDefault(float, 0), histogram: text });

const expressionTest = object({ expr: text, eval_time: time, exp_samples: listOrEmpty(expectedSample) });

/** An alert in `exp_notifications`, given as its name or as some of its labels. This is a Tocsin extension. */
const notifiedAlert: Decoder<Labels> = {
  decode: (place, context) => {
    if (!isScalar(place.node)) return map(string).decode(place, context);
    const alertname = string.decode(place, context);
    return alertname === undefined ? undefined : { alertname };
  },
};

const pattern = custom(string, (written, report) => {
  const compiled = compileRegex(written);
  return compiled.ok ? written : report(compiled.error);
});

const notificationTest = object({
  eval_time: time,
  receiver: string,
  firing: listOrEmpty(notifiedAlert),
  resolved: listOrEmpty(notifiedAlert),
  text_matches: withDefault(pattern, ''),
});

const ruleTest = object({
  name: text,
  interval: time,
  start_timestamp: withDefault(startTime, 0),
  input_series: listOrEmpty(inputSeries),
  alert_rule_test: listOrEmpty(alertTest),
  promql_expr_test: listOrEmpty(expressionTest),
  exp_notifications: listOrEmpty(notificationTest),
  external_labels: texts,
  external_url: text,
});

const ruleTestFile = object({
  rule_files: names,
  evaluation_interval: time,
  group_eval_order: names,
  fuzzy_compare: withDefault(bool, false),
  alertmanager_config: text,
  tests: listOrEmpty(ruleTest),
});

type ParsedRuleTests = Result<{ file: RuleTestFile }, InvalidYaml>;

/** Parses a file of `promtool test rules`, with Tocsin's additions. Source: Prometheus `cmd/promtool/unittest.go`. */
export function parseRuleTests(content: string): ParsedRuleTests {
  const decoded = decodeYaml(content, ruleTestFile);
  return decoded.ok ? { ok: true, file: toRuleTestFile(decoded.value) } : decoded;
}

const DEFAULT_INTERVAL_MS = 60_000;

/** A file for `tocsin test rules`. */
export type RuleTestFile = ReturnType<typeof toRuleTestFile>;
export type RuleTest = ReturnType<typeof toRuleTest>;
export type AlertTest = RuleTest['alerts'][number];
export type ExpressionTest = RuleTest['expressions'][number];

/** The labels and annotations of an alert, which a rule test compares. */
export interface AlertTexts {
  readonly labels: Labels;
  readonly annotations: Labels;
}

function toRuleTestFile(written: Decoded<typeof ruleTestFile>) {
  const intervalMs = written.evaluation_interval || DEFAULT_INTERVAL_MS;
  return {
    /** Patterns, relative to the file. */
    ruleFiles: written.rule_files,
    /** Replaces the interval of every group. */
    intervalMs,
    /** Group names in the order of evaluation. Groups that aren't listed rank the same as the first listed group. */
    groupOrder: written.group_eval_order,
    /** Whether the last digit of a value may differ. */
    isFuzzy: written.fuzzy_compare,
    /** The path of alertmanager.yml, relative to the test file. Null if the file names none. */
    alertmanagerConfig: written.alertmanager_config || null,
    tests: written.tests.map((test, at) => toRuleTest(test, at, intervalMs)),
  };
}

function toRuleTest(test: Decoded<typeof ruleTest>, at: number, intervalMs: number) {
  return {
    /** '' if it has none. */
    name: test.name,
    title: test.name || `unnamed#${at}`,
    /** The time between two values of an input series. */
    sampleIntervalMs: test.interval || intervalMs,
    /** The first evaluation, epoch ms. All other times of the test count from here. */
    startMs: test.start_timestamp,
    inputs: test.input_series,
    alerts: test.alert_rule_test.map(({ eval_time: evalTimeMs, alertname, exp_alerts: alerts }) => ({
      evalTimeMs,
      alertname,
      /** All alerts with this name that fire. */
      expected: alerts.map(({ exp_labels: labels, exp_annotations: annotations }): AlertTexts => {
        return { labels: { ...labels, alertname }, annotations };
      }),
    })),
    expressions: test.promql_expr_test.map((one) => ({
      evalTimeMs: one.eval_time,
      expression: one.expr,
      expected: one.exp_samples,
    })),
    /** The expected notifications. An entry without alerts asserts that the receiver isn't notified. */
    notifications: test.exp_notifications.map(({ eval_time: evalTimeMs, text_matches: pattern, ...expected }) => {
      return { ...expected, evalTimeMs, textPattern: pattern || null };
    }),
    external: { labels: test.external_labels, url: test.external_url },
  };
}

/** Returns the latest `eval_time` of a test, in ms since its start. */
export function getLastEvalTimeMs({ alerts, expressions, notifications }: RuleTest): number {
  return Math.max(0, ...[...alerts, ...expressions, ...notifications].map(({ evalTimeMs }) => evalTimeMs));
}
