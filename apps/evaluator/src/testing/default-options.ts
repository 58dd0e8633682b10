import { nullLog } from '@tocsin/common/log/log';
import type { EvaluatorOptions } from '../app/evaluator-options';
import { A_BUILD } from './an-evaluator';

/** The defaults of the flags, but with a free port and without datasource. */
export const DEFAULT_OPTIONS: Omit<EvaluatorOptions, 'backend'> = {
  configFile: null,
  ruleFiles: [],
  datasource: null,
  datasourcePublicUrl: null,
  rulesPerQuery: 1,
  servesQueries: true,
  flags: {},
  notifierUrls: [],
  remoteWriteUrls: [],
  notifierQueue: 'auto',
  ruleTemplates: [],
  addsGroupLabel: false,
  ruleLanguage: 'promql',
  resendDelayMs: 60_000,
  forOutageToleranceMs: 3_600_000,
  onNoData: null,
  noDataGraceMs: 3_600_000,
  maxConcurrentRules: 0,
  listen: [{ host: '127.0.0.1', port: 0 }],
  externalUrl: undefined,
  webConfigFile: null,
  build: A_BUILD,
  hostname: 'host',
  instance: 'one',
  log: nullLog,
};
