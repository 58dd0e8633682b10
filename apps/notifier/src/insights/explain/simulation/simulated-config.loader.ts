import { joinErrorLines } from '@tocsin/common/errors/input-errors';
import { runInSlices } from '@tocsin/common/time/slices';
import { formatFinding } from '@tocsin/config/yaml-document';
import { type Result, toFailure } from '@tocsin/go/failure';
import type { MatcherMode } from '@tocsin/labels/matchers/parse-matchers';
import { decodeConfig } from '../../../config/check-config';
import { compileConfig } from '../../../config/compile-config';
import type { NotifierConfig } from '../../../config/notifier-config';

/** A parsed configuration, or its errors with one line each. */
type SimulatedConfig = Result<{ config: NotifierConfig }>;

/** Parses the text of a configuration file for a simulation. Other files that it names are not read. */
export async function prepareConfig(text: string, matcherMode: MatcherMode): Promise<SimulatedConfig> {
  const read = await runInSlices(decodeConfig(text, matcherMode));
  if (read.ok) return { ok: true, config: compileConfig(read.file, text) };
  return toFailure(joinErrorLines(read.findings.map((finding) => formatFinding('config', finding))));
}
