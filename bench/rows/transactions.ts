/** Transactions of one Java producer over three partitions. The three rows of a size share their runs. */
import { transactionsOf } from '../loads/transactions.ts';
import { atLeast, atMost, on, type Chapter, type Row } from '../run/row.ts';
import { flotilla } from '../systems/flotilla.ts';
import { kafka } from '../systems/kafka.ts';

function rowsOf(records: number): Row[] {
  const name = `transactions-${records}`;
  const title = `transactions of ${records.toLocaleString('en')} × 1 KiB`;
  const load = transactionsOf(title, records);
  const contenders = { ours: on(flotilla, load), theirs: on(kafka, load) };
  const latency = (percentile: 'p50' | 'p99'): Row => ({
    ...{ name: `${name}-${percentile}`, title: `${title}, ${percentile}` },
    ...{ figure: `${percentile}Ms` as const, ...contenders, goal: atMost(1) },
  });
  return [
    { name, title, figure: 'recordsPerSecond', ...contenders, goal: atLeast(1) },
    latency('p50'),
    latency('p99'),
  ];
}

export const TRANSACTIONS: Chapter = [1, 10, 1000].flatMap(rowsOf);
