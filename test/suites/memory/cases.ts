import { kafkajsBacklog } from './backlog.ts';
import { bulkImport } from './bulk-import.ts';
import type { MemoryCase } from './limited-cluster.ts';
import { flotillaReaders, javaReaders, librdkafkaReaders } from './many-readers.ts';
import { neighbors } from './neighbors/table.ts';
import { outageOf } from './outage.ts';
import { arrivingPages, pages } from './pages.ts';
import { connections, subscriptions, waitingJoins } from './request-counts.ts';
import { requestSizes } from './request-sizes.ts';
import { slowStreams } from './slow-streams.ts';
import { STATE_CASES } from './state.ts';
import { archive, compaction, manyPartitions } from './stored-data.ts';

export const CASES: Readonly<Record<string, MemoryCase>> = {
  'kafkajs-backlog': kafkajsBacklog,
  'slow-streams': slowStreams,
  neighbors,
  'java-readers': javaReaders,
  'librdkafka-readers': librdkafkaReaders,
  'flotilla-readers': flotillaReaders,
  'bulk-import': bulkImport,
  compaction,
  archive,
  partitions: manyPartitions,
  pages,
  'arriving-pages': arrivingPages,
  outage: outageOf([1, 2, 3]),
  'lost-majority': outageOf([2, 3]),
  'request-sizes': requestSizes,
  connections,
  subscriptions,
  'waiting-joins': waitingJoins,
  ...STATE_CASES,
};
