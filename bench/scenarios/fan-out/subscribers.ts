/** The subscribers of the fan-out benchmark. They have their own process, so that they do not delay the producer. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import { baseOffsetAt } from '../../../src/record/batch-header.ts';
import { connect } from '../../../src/client/connection/node-connection.ts';
import { ageMsOf, percentiles, TP, type Deliveries, type SubscriberCommand } from './messages.ts';

const CONNECTED_AT_ONCE = 100;
/**
 * The flow-control credit of each subscription. It is large enough for a whole run, so the
 * subscribers never have to grant more.
 */
const CREDIT = { creditBytes: 1 << 24, creditRecords: 100_000 };

const nextOffsets: number[] = [];
let latenciesMs: number[] = [];
let pushes = 0;

function subscribe(client: FlotillaConnection): Promise<unknown> {
  const at = nextOffsets.push(0) - 1;
  return client.subscribe({
    ...TP,
    ...CREDIT,
    start: 'earliest',
    onRecords: (batches) => {
      pushes += 1;
      for (const batch of batches) {
        if (baseOffsetAt(batch) !== nextOffsets[at])
          throw new Error('A record was skipped or repeated.');
        nextOffsets[at] += 1;
        latenciesMs.push(ageMsOf(batch));
      }
    },
    onEnded: (error) => {
      throw error;
    },
  }).started;
}

async function execute(order: SubscriberCommand): Promise<Deliveries> {
  if (order.kind === 'await') {
    while (nextOffsets.some((next) => next < order.offset)) await sleep(20);
  } else {
    const { url, subscribers, connections } = order;
    const open = async (first: number): Promise<void> => {
      for (let at = first; at < connections; at += CONNECTED_AT_ONCE) {
        const client = await connect(url);
        for (let n = at; n < subscribers; n += connections) await subscribe(client);
      }
    };
    await Promise.all(Array.from({ length: CONNECTED_AT_ONCE }, (_, first) => open(first)));
  }
  const deliveries = { pushes, ...percentiles(latenciesMs) };
  [pushes, latenciesMs] = [0, []];
  return deliveries;
}

process.on(
  'message',
  (order: SubscriberCommand) => void execute(order).then((done) => process.send!(done)),
);
process.on('disconnect', () => process.exit());
