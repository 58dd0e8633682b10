import { fields, listOf, mapOf, nullable, optional, parseStored, text, time } from '@tocsin/common/shape';
import type { RowKind, RowStore, RowView } from '../shared-rows/row-store';
import { type Acknowledgement, correctAcknowledgements, type GroupAcknowledgements } from './acknowledgement';

/** The acknowledgements of each group, by group ID. It can be that none of them applies to any alert any more. */
export type AcknowledgementStore = RowStore<GroupAcknowledgements>;
export type AcknowledgementView = RowView<GroupAcknowledgements>;

export const ACKNOWLEDGEMENTS: RowKind<GroupAcknowledgements> = {
  table: 'acknowledgements',
  idOf: ({ groupId }) => groupId,
  changedAtMs: ({ changedAtMs }) => changedAtMs,
  corrected: correctAcknowledgements,
  encode: ({ changedAtMs, acknowledgements: [first, ...others] }) => {
    const stored: Body & { v: 1 } = { v: 1, ...first!, changedAtMs, ...(others.length > 0 && { others }) };
    return JSON.stringify(stored);
  },
  decode: (groupId, stored) => {
    const { by, atMs, note, untilMs, alerts, changedAtMs = atMs, others = [] } = parseStored(stored, body);
    return { groupId, changedAtMs, acknowledgements: [{ by, atMs, note, untilMs, alerts }, ...others] };
  },
};

/** The first acknowledgement, and the others. At first, a group had only one. */
interface Body extends Acknowledgement {
  readonly changedAtMs?: number;
  readonly others?: readonly Acknowledgement[];
}

const acknowledgement = { by: text, atMs: time, note: text, untilMs: nullable(time), alerts: mapOf(time) };

const body = fields<Body>({
  ...acknowledgement,
  changedAtMs: optional(time),
  others: optional(listOf(fields<Acknowledgement>(acknowledgement))),
});
