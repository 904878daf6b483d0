import { readFileSync } from 'node:fs';
import { connect } from '../../../src/client/connection/node-connection.ts';
import { ClusterProcesses } from '../../support/cluster-processes.ts';
import { fill, readAll, RECORD_BYTES, RECORDS, TP } from './feed.ts';
import { showCount, showMegabytes, showSeconds } from './figures.ts';
import { residentBytes } from './memory.ts';

const SUBSCRIBERS = 1000;
const AT_ONCE = 50;
const WAIT_MS_MAX = 120_000;
/**
 * The broker is allowed to read at most this many times the size of the partition. The limit leaves
 * room for overhead, because the measurement also counts reads from sockets.
 */
const READ_TIMES_MAX = 20;

/**
 * Measures how a broker serves 1,000 subscribers that all read one partition from the beginning.
 * The brokers are restarted first, to empty their in-memory caches.
 */
export async function showManySubscribers(): Promise<string> {
  await using cluster = await ClusterProcesses.start({ waitMsMax: WAIT_MS_MAX });
  await cluster.createTopic(TP.topic);
  await fill(await cluster.client(await cluster.leaderOf(TP)));
  for (const nodeId of cluster.nodeIds) await cluster.restart(nodeId);
  await cluster.waitHealthy();
  const { url, nodeId } = cluster.place(await cluster.leaderOf(TP));
  const clients = [];
  while (clients.length < SUBSCRIBERS) {
    clients.push(...(await Promise.all(Array.from({ length: AT_ONCE }, () => connect(url)))));
  }
  const pid = cluster.pidOf(nodeId)!;
  const before = { read: bytesRead(pid), resident: residentBytes(pid) };
  const elapsedMs = await readAll(clients);
  const read = bytesRead(pid) - before.read;
  const held = residentBytes(pid) - before.resident;
  await Promise.all(clients.map((client) => client.close()));
  const bytes = RECORDS * RECORD_BYTES;
  const sent = bytes * SUBSCRIBERS;
  const line = `${showCount(SUBSCRIBERS)} subscribers of one partition read ${showMegabytes(bytes)} each in ${showSeconds(elapsedMs)}, ${showMegabytes((sent * 1000) / elapsedMs)}/s in all; for that the broker read ${showMegabytes(read)} from its files and sockets, and grew by ${showMegabytes(held)}`;
  if (read > bytes * READ_TIMES_MAX) throw new Error(line);
  return line;
}

/**
 * Returns the total number of bytes that the process has read from files and sockets, including
 * reads served by the page cache.
 */
function bytesRead(pid: number): number {
  return Number(/^rchar: (\d+)$/m.exec(readFileSync(`/proc/${pid}/io`, 'utf8'))![1]);
}
