/**
 * Checks two rules for a group's committed offsets.
 *
 * First, a committed offset never decreases. Once a commit has been acknowledged or an offset fetch
 * has returned an offset, every later offset fetch must return at least that offset.
 *
 * Second, a group never commits an offset beyond the records that its members have polled.
 */
import type { Event } from '../history.ts';
import type { Violation } from './violation.ts';

export function findCommitFaults(history: readonly Event[]): Violation[] {
  const violations: Violation[] = [];
  /** The highest offset that is known to be committed, for each group and partition. */
  const known = new Map<string, number>();
  const polledEnd = new Map<string, number>();
  /** For each client process, a copy of `known` from the moment that it sent its offset fetch. */
  const whenAsked = new Map<string, ReadonlyMap<string, number>>();
  for (const event of history) {
    if (event.kind === 'commits-asked') whenAsked.set(event.process, new Map(known));
    if (event.kind === 'polled' && event.group !== undefined) {
      const { runs, group, log } = event;
      const ends = runs.map((run) => run.offset + run.ids.length);
      raise(polledEnd, `${group} ${log}`, Math.max(...ends));
    }
    if (event.kind === 'committed') {
      const { group, log, offset } = event;
      const end = polledEnd.get(`${group} ${log}`) ?? 0;
      if (offset > end) {
        const text = `${group} committed offset ${offset}, but has only polled up to ${end}`;
        violations.push({ kind: 'commit-of-unread', log, text });
      }
      raise(known, `${group} ${log}`, offset);
    }
    if (event.kind === 'commit-told') {
      const { process, group, log, offset } = event;
      const least = whenAsked.get(process)?.get(`${group} ${log}`);
      if (least !== undefined && (offset === null || offset < least)) {
        const text = `${group} had committed offset ${least}, but ${process} fetched the committed offset ${offset}`;
        violations.push({ kind: 'commit-went-back', log, text });
      }
      if (offset !== null) raise(known, `${group} ${log}`, offset);
    }
  }
  return violations;
}

function raise(map: Map<string, number>, key: string, value: number): void {
  map.set(key, Math.max(map.get(key) ?? value, value));
}
