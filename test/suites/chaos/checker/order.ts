/**
 * Checks two ordering rules within each partition. If record B is sent after record A was
 * acknowledged, B must get a higher offset, even if it comes from another producer. And each
 * producer's records must be in the order in which it sent them.
 */
import type { Event } from '../history.ts';
import type { Violation } from './violation.ts';

interface Sent {
  readonly log: string;
  /**
   * The lowest offset that this record is allowed to get. It is one more than the highest offset
   * that had been acknowledged when the record was sent.
   */
  readonly floor: number;
}

export function findOutOfOrder(history: readonly Event[]): Violation[] {
  const violations: Violation[] = [];
  const endOf = new Map<string, number>();
  const sent = new Map<number, Sent>();
  const ofProducer = new Map<string, { first: number; offset: number }[]>();
  for (const event of history) {
    if (event.kind === 'sent') {
      sent.set(event.first, { log: event.log, floor: endOf.get(event.log) ?? 0 });
    }
    if (event.kind !== 'acknowledged' || event.offset === undefined) continue;
    const { process, log, first, count, offset } = event;
    const floor = sent.get(first)?.floor ?? 0;
    if (offset < floor) {
      const text = `record ${first} is at offset ${offset}, but offset ${floor - 1} was acknowledged before the record was sent`;
      violations.push({ kind: 'out-of-order', log, text });
    }
    endOf.set(log, Math.max(endOf.get(log) ?? 0, offset + count));
    const key = `${process} ${log}`;
    const before = ofProducer.get(key) ?? [];
    ofProducer.set(key, before);
    before.push({ first, offset });
  }
  for (const [key, receipts] of ofProducer) violations.push(...disorderOf(key, receipts));
  return violations;
}

function disorderOf(key: string, receipts: { first: number; offset: number }[]): Violation[] {
  const [process, log] = key.split(' ') as [string, string];
  const violations: Violation[] = [];
  const byCall = receipts.toSorted((a, b) => a.first - b.first);
  for (const [at, receipt] of byCall.entries()) {
    const before = byCall[at - 1];
    if (before === undefined || receipt.offset > before.offset) continue;
    const text = `${process} sent record ${before.first} before record ${receipt.first}, but their offsets are ${before.offset} and ${receipt.offset}`;
    violations.push({ kind: 'out-of-order', log, text });
  }
  return violations;
}
