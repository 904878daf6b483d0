/** Sends pairs of requests on one connection, and records their combined effect. */
import { setTimeout as sleep } from 'node:timers/promises';
import { KafkaClient } from '../../../support/kafka-client.ts';
import { REQUEST_PAIRS, runPair } from '../../../support/kafka-request-pairs.ts';
import type { Side } from '../side.ts';
import { until } from '../../../support/eventually.ts';

const SETTLE_MS = 1000;

export async function order(side: Side): Promise<void> {
  await using client = await KafkaClient.connect(side.address);
  const groupId = 'order';
  await until(async () => {
    await client.ask('FindCoordinator', 3, { key: groupId, keyType: 0 });
    return (await client.ask('OffsetFetch', 7, { groupId, topics: null })).errorCode === 0;
  });
  for (const [index, pair] of REQUEST_PAIRS.entries()) {
    const context = { client, groupId, name: `order-${index}`, settle: () => sleep(SETTLE_MS) };
    const effect = JSON.stringify(await runPair(pair, context));
    // With the address, a wrong effect is a difference even if both brokers have it.
    const answer =
      effect === JSON.stringify(pair.onKafka) ? effect : `${effect} at ${side.address}`;
    side.answers.set(`Pair ${index + 1}, ${pair.title}`, answer);
  }
}
