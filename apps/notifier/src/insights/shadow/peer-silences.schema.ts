import { parseJson } from '@tocsin/common/json';
import { createLabels } from '@tocsin/labels/label-set';
import { matcherFromApi } from '@tocsin/labels/matchers/api-matcher';
import * as z from 'zod';
import type { Silence } from '../../suppression/silences/silence';

const time = z.iso.datetime({ offset: true }).transform((text) => Date.parse(text));
const matcher = z.object({
  name: z.string(),
  value: z.string(),
  isRegex: z.boolean(),
  isEqual: z.boolean().default(true),
});

/** Source: `gettableSilence` in Alertmanager's API v2. */
const silenceList = z.array(
  z.object({
    id: z.string().min(1),
    matchers: z.array(matcher).min(1),
    startsAt: time,
    endsAt: time,
    updatedAt: time,
    createdBy: z.string(),
    comment: z.string(),
    annotations: z.record(z.string(), z.string()).nullish(),
  }),
);

/** Parses the response to `GET /api/v2/silences`. Returns null if it is anything else. */
export function parseSilenceList(body: string): Silence[] | null {
  const parsed = silenceList.safeParse(parseJson(body));
  if (!parsed.success) return null;
  return parsed.data.map(({ matchers, startsAt, endsAt, updatedAt, annotations, ...fields }) => ({
    ...fields,
    matcherSets: [matchers.map(matcherFromApi)],
    startsAtMs: startsAt,
    endsAtMs: endsAt,
    updatedAtMs: updatedAt,
    annotations: createLabels(Object.entries(annotations ?? {})),
  }));
}
