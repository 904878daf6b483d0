// Tests that quotas set with AlterClientQuotas apply to both Kafka and WebSocket clients. The
// clients in these tests far exceed their quotas. A Kafka client gets a throttle time in the
// response, while a WebSocket client sees delayed responses.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import {
  connect,
  type FlotillaConnection,
} from '../../../src/client/connection/node-connection.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { KafkaClient } from '../../support/kafka-client.ts';
import { oneRecord } from '../cluster/one-record.ts';
import { LONGER_THAN_TEST_MS } from '../../support/time-limits.ts';

const BYTES = 20_000;
const RATE = 10_000;
/** The client id of RawKafkaClient. */
const CLIENT_ID = 'raw';

let cluster: TestCluster;
let kafka: KafkaClient;

beforeAll(async () => {
  cluster = await startCluster({ brokers: 1, topics: { t: 1 } });
  kafka = await KafkaClient.connect(cluster.kafkaAddresses[0]!);
});
afterAll(async () => {
  await kafka?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

async function limit(clientId: string, key: string, value?: number): Promise<void> {
  const op = { key, value: value ?? 0, remove: value === undefined };
  const entity = [{ entityType: 'client-id', entityName: clientId }];
  const { entries } = await kafka.ask('AlterClientQuotas', 1, {
    entries: [{ entity, ops: [op] }],
    validateOnly: false,
  });
  expect(entries[0]!.errorCode).toBe(0);
}

describe('a Kafka client', () => {
  const produce = () =>
    kafka.ask('Produce', 9, {
      acks: -1,
      timeoutMs: 30_000,
      topicData: [
        { name: 't', partitionData: [{ index: 0, records: oneRecord('x'.repeat(BYTES), 1) }] },
      ],
    });
  const fetch = () =>
    kafka.ask('Fetch', 12, {
      maxWaitMs: LONGER_THAN_TEST_MS,
      minBytes: 1,
      isolationLevel: 0,
      topics: [
        { topic: 't', partitions: [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }] },
      ],
    });

  it('receives a throttle time in the response after it has produced or fetched more than its quota allows', async () => {
    expect((await produce()).throttleTimeMs).toBe(0);
    await limit(CLIENT_ID, 'producer_byte_rate', RATE);
    expect((await produce()).throttleTimeMs).toBeGreaterThan(0);
    // Remove the produce quota. The broker does not read this request until the throttle time has
    // passed.
    await limit(CLIENT_ID, 'producer_byte_rate');
    await limit(CLIENT_ID, 'consumer_byte_rate', RATE);
    expect((await fetch()).throttleTimeMs).toBeGreaterThan(0);
    await limit(CLIENT_ID, 'consumer_byte_rate');
    expect((await fetch()).throttleTimeMs).toBe(0);
  });
});

describe('a WebSocket client', () => {
  let client: FlotillaConnection;
  beforeAll(async () => {
    client = await connect(cluster.url, { clientName: 'slow' });
  });
  afterAll(() => client?.close());

  it('that exceeds its quota waits before its next write, and still receives every record', async () => {
    await limit('slow', 'producer_byte_rate', RATE);
    await limit('slow', 'consumer_byte_rate', RATE);
    const startedMs = performance.now();
    const records = oneRecord('x'.repeat(BYTES), 1);
    const tp = { topic: 't', partition: 0 };
    await client.produce({ ...tp, acks: -1, timeoutMs: 30_000, records });
    await client.produce({ ...tp, acks: -1, timeoutMs: 30_000, records: oneRecord('x', 1) });
    // The first write is worth two seconds of quota and the burst allowance covers one, so the delay is
    // about one second. The test sets no upper bound, because that would depend on the machine's
    // speed.
    expect(performance.now() - startedMs).toBeGreaterThan(900);
    let count = 0;
    await new Promise<void>((resolve, reject) => {
      const subscription = client.subscribe({
        ...tp,
        start: 'earliest',
        creditBytes: 1e6,
        creditRecords: 100,
        onRecords: (batches) => {
          count += batches.length;
          if (count >= 4) resolve();
        },
        onEnded: reject,
      });
      subscription.started.catch(reject);
    });
    expect(count).toBe(4);
  });
});
