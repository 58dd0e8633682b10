import { type AlertFields, alertFields, type Resolution } from '@tocsin/labels/alert';
import { describe, expect, it } from 'vitest';
import { anAlertWith } from '../../app/testing/an-alert';
import { estimateAlertBytes } from './memory-usage';

const BYTES = 8_000;
const TEXTS = ['é'.repeat(BYTES), '€'.repeat(BYTES / 2)] as const;
const LABEL_SETS = [{ a: TEXTS[0] }, { a: TEXTS[1] }, { [TEXTS[0]]: '' }, { [TEXTS[1]]: '' }] as const;

/** For each field, values that take `BYTES`. Only a number or a flag may have none, because its size is fixed. */
type LargeValues<Fields> = {
  [Name in keyof Fields]-?: NonNullable<Fields[Name]> extends number | boolean
    ? readonly []
    : readonly [Fields[Name], ...Fields[Name][]];
};

const RESOLUTION_DETAILS: LargeValues<Omit<Resolution, 'because'>> = { value: TEXTS, continuedBy: LABEL_SETS };

const FIELDS: LargeValues<Omit<AlertFields, 'resolution'>> = {
  labels: LABEL_SETS,
  annotations: LABEL_SETS,
  generatorURL: TEXTS,
  returnsAtMs: [Array<number>(BYTES / 8).fill(1)],
  startsAtMs: [],
  startsAtOffsetMin: [],
  endsAtOffsetMin: [],
  snapshotAtMs: [],
  isUnconfirmed: [],
  timeout: [],
};

function listCases(valuesByName: Record<string, readonly unknown[]>): [string, object][] {
  return Object.entries(valuesByName).flatMap(([name, values]) =>
    values.map((value): [string, object] => [name, { [name]: value }]),
  );
}

describe('estimateAlertBytes', () => {
  const small = anAlertWith({}, { annotations: {}, generatorURL: '' });
  const countAddedBytes = (fields: object) => estimateAlertBytes({ ...small, ...fields }) - estimateAlertBytes(small);

  it('is tested with every stored field', () => {
    expect([...Object.keys(FIELDS), 'resolution'].sort()).toEqual(alertFields.names.toSorted());
  });

  it.each(listCases(FIELDS))('counts %s (case %#)', (_, fields) => {
    expect(countAddedBytes(fields) / BYTES).toBeCloseTo(1, 1);
  });

  it.each(listCases(RESOLUTION_DETAILS))('counts resolution.%s (case %#)', (_, details) => {
    expect(countAddedBytes({ resolution: { because: 'no-result', ...details } }) / BYTES).toBeCloseTo(1, 1);
  });
});
