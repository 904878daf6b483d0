/** What can go wrong for a client of the matrix, and the checks of its records and transactions. */
import type { ClientHistory } from './client-history.ts';
import type { Role } from './commands.ts';

export const GAP_MS_MAX = 15_000;

export interface Client {
  readonly library: string;
  readonly clientId: string;
  readonly role: Role;
  readonly topic: string;
  /** The broker that comes first in its list of addresses. */
  readonly firstBroker: number;
  readonly history: ClientHistory;
}

export type Problem = { readonly client: Client } & (
  | { readonly kind: 'stopped'; readonly error: string }
  | { readonly kind: 'failed-send'; readonly error: string; readonly count: number }
  | {
      readonly kind: 'gap';
      /** Undefined if the run checks no times, and the client made no progress at all. */
      readonly gapMs: number | undefined;
      readonly isAtCutOffBroker: boolean;
      /** The time that it lost by asking the cut-off broker for its coordinator. */
      readonly misledMs?: number;
    }
  | { readonly kind: 'stalled'; readonly when: 'before the fault' | 'after the repair' }
  /** Records that were acknowledged to this producer, and are not in the partition. */
  | { readonly kind: 'lost'; readonly records: readonly string[] }
  /** Records of a partition that this consumer has not read. `runs` counts the consecutive ones. */
  | {
      readonly kind: 'unread';
      readonly records: readonly string[];
      readonly runs: readonly number[];
    }
  /** `counts` says how often readers get the transaction's record in each partition. */
  | { readonly kind: 'transaction'; readonly number: number; readonly counts: readonly number[] }
);

/** For each partition, its records in order and as the probe reports them. */
export type Stored = readonly (readonly string[])[];

export function lostRecords(
  client: Client,
  acknowledged: readonly string[],
  stored: Stored,
): Problem[] {
  return stored.flatMap((all, partition): Problem[] => {
    const found = new Set(all);
    const records = acknowledged.filter(
      (one) => one.startsWith(`${partition} `) && !found.has(one),
    );
    return records.length === 0 ? [] : [{ client, kind: 'lost', records }];
  });
}

export function unreadRecords(
  client: Client,
  acknowledged: ReadonlySet<string>,
  stored: Stored,
): Problem[] {
  return stored.flatMap((all): Problem[] => {
    const expected = all.filter((one) => acknowledged.has(one));
    const isUnread = expected.map((one) => !client.history.records.has(one));
    const records = expected.filter((_, at) => isUnread[at]);
    const runs =
      isUnread
        .map(Number)
        .join('')
        .match(/1+/g)
        ?.map(({ length }) => length) ?? [];
    return records.length === 0 ? [] : [{ client, kind: 'unread', records, runs }];
  });
}

/**
 * Checks the transactions up to number `last`, given the values in each partition. One without a
 * reported outcome must be whole or absent.
 */
export function wrongTransactions(client: Client, last: number, values: Stored): Problem[] {
  return Array.from({ length: last + 1 }, (_, number): Problem[] => {
    const counts = values.map((all) => all.filter((one) => one === String(number)).length);
    const outcome = client.history.outcomes.get(number)?.kind;
    const allowed = outcome === undefined ? [0, 1] : [outcome === 'committed' ? 1 : 0];
    const isRight = allowed.some((expected) => counts.every((count) => count === expected));
    return isRight ? [] : [{ client, kind: 'transaction', number, counts }];
  }).flat();
}

export function textOf(problem: Problem): string {
  switch (problem.kind) {
    case 'stopped':
      return `stopped: ${problem.error}`;
    case 'failed-send':
      return `gave up ${problem.count} sends: ${problem.error}`;
    case 'gap':
      return problem.gapMs === undefined
        ? 'stalled during the fault'
        : `had a gap of ${problem.gapMs} ms`;
    case 'stalled':
      return `stalled ${problem.when}`;
    case 'lost':
      return `lost ${problem.records.length} acknowledged records, such as ${problem.records[0]}`;
    case 'unread':
      return `did not read ${problem.records.length} acknowledged records in runs of ${problem.runs.join(', ')}, such as ${problem.records[0]}`;
    case 'transaction': {
      const { client, number, counts } = problem;
      const outcome = client.history.outcomes.get(number)?.kind ?? 'open';
      return `reported transaction ${number} as ${outcome}, but readers get ${counts.join('+')} records`;
    }
  }
}
