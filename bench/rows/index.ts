import type { Chapter } from '../run/row.ts';
import { CEIL } from './ceil.ts';
import { CLIENTS } from './clients.ts';
import { IDLE } from './idle.ts';
import { FAILOVER, LATENCY } from './latency.ts';
import { MOCK_BROKER } from './mock-broker.ts';
import { NATS } from './nats.ts';
import { PRODUCE } from './produce.ts';
import { READ } from './read.ts';
import { TRANSACTIONS } from './transactions.ts';

/** In the order of the table. */
export const CHAPTERS: readonly Chapter[] = [
  [...PRODUCE, ...LATENCY],
  READ,
  TRANSACTIONS,
  FAILOVER,
  IDLE,
  NATS,
  MOCK_BROKER,
  CLIENTS,
  CEIL,
];
