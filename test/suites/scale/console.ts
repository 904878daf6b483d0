import { setTimeout as sleep } from 'node:timers/promises';
import {
  connect,
  type FlotillaConnection,
} from '../../../src/client/connection/node-connection.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { oneRecord } from '../../e2e/cluster/one-record.ts';
import { showMegabytes } from './figures.ts';

/** The API paths that the console's pages subscribe to for live updates. */
const PATHS = [
  '/v1/cluster',
  '/v1/brokers',
  '/v1/moves',
  '/v1/groups',
  '/v1/topics',
  '/v1/leaders',
];
const PAGES = 10;
const PARTITIONS = 30;
const RECORD_BYTES = 16 * 1024;
const IN_FLIGHT = 64;
const ROUNDS = 6;
const ROUND_MS = 3000;

/**
 * Measures how much open console pages reduce produce throughput. Periods with and without open
 * pages alternate, so that other load on the machine affects both measurements.
 */
export async function showConsole(tell: (line: string) => void): Promise<string> {
  await using cluster = await ClusterProcesses.start();
  await cluster.createTopic('busy', PARTITIONS);
  const producer = await cluster.client(1);
  let bytes = 0;
  const end = new AbortController();
  const produce = async (loop: number): Promise<void> => {
    const where = {
      topic: 'busy',
      partition: loop % PARTITIONS,
      acks: -1,
      timeoutMs: 5000,
    } as const;
    while (!end.signal.aborted) {
      await producer.produce({ ...where, records: oneRecord(new Uint8Array(RECORD_BYTES)) });
      bytes += RECORD_BYTES;
    }
  };
  const loops = Array.from({ length: IN_FLIGHT }, (_, loop) => produce(loop));
  const rateNow = async (): Promise<number> => {
    const before = bytes;
    const startedMs = performance.now();
    await sleep(ROUND_MS);
    return ((bytes - before) * 1000) / (performance.now() - startedMs);
  };
  await rateNow();
  const sums = { alone: 0, watched: 0 };
  let changes = 0;
  for (let round = 0; round < ROUNDS; round += 1) {
    sums.alone += await rateNow();
    const open = Array.from({ length: PAGES }, () => connect(cluster.place(1).url));
    const pages = await Promise.all(open);
    for (const page of pages) watchAll(page, () => (changes += 1));
    sums.watched += await rateNow();
    await Promise.all(pages.map((page) => page.close()));
    tell(`round ${round + 1} of ${ROUNDS}: ${(sums.watched / sums.alone).toFixed(2)} so far`);
  }
  end.abort();
  await Promise.all(loops);
  await producer.close();
  const [alone, watched] = [sums.alone / ROUNDS, sums.watched / ROUNDS];
  return `${PAGES} open pages (${changes} changes): ${showMegabytes(watched)}/s with the pages open and ${showMegabytes(alone)}/s without them, ratio ${(watched / alone).toFixed(2)}`;
}

function watchAll(page: FlotillaConnection, onView: () => void): void {
  for (const path of PATHS) page.watch({ path, onView, onEnded: () => undefined });
}
