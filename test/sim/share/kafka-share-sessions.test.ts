// Tests that a share session tracks the epoch of its requests and ends when its connection closes.
// Also tests that a bad request gets Kafka's error code and does not affect other members.
//
// The tests send individual Kafka requests to one simulated broker, whose topic has three records.
import { describe, expect, test } from 'vitest';
import { changeQuotas } from '../../../src/broker/admin-operation-registry.ts';
import { uuid } from '../../../src/model/ids.ts';
import type { RequestDraft } from '../../../src/protocol/kafka/api-registry.ts';
import type { RawKafkaClient } from '../../../src/sim/raw-kafka-client.ts';
import { atGateway, JOBS, nameOf, type GatewayWorld } from '../../support/kafka-gateway-world.ts';
import { batchOf, pause } from '../../support/sim-broker.ts';

const [ACCEPT, RELEASE, RENEW] = [1, 2, 4];

type Fetch = Partial<RequestDraft<'ShareFetch'>>;
type Range = readonly [first: number, last: number, ...types: number[]];

class Member {
  private readonly world: GatewayWorld;
  private readonly client: RawKafkaClient;
  private readonly id: { readonly groupId: string; readonly memberId: string };

  constructor(world: GatewayWorld, memberId: string, client = world.client) {
    this.world = world;
    this.client = client;
    this.id = { groupId: 'queue', memberId };
  }

  topics(...ranges: readonly Range[]) {
    const acknowledgementBatches = ranges.map(([firstOffset, lastOffset, ...acknowledgeTypes]) => ({
      firstOffset,
      lastOffset,
      acknowledgeTypes,
    }));
    return [
      { topicId: this.world.topicId, partitions: [{ partitionIndex: 0, acknowledgementBatches }] },
    ];
  }

  /**
   * Sends a ShareFetch request, and returns any errors and the acquired records as text. For
   * example, `0-2#1` means offsets 0 to 2 with a delivery count of 1.
   */
  async fetch(shareSessionEpoch: number, fields: Fetch = {}): Promise<string> {
    const answer = await this.client.ask('ShareFetch', 2, {
      ...this.id,
      shareSessionEpoch,
      maxWaitMs: 500,
      minBytes: 1,
      maxRecords: 10,
      batchSize: 10,
      topics: this.topics(),
      forgottenTopicsData: [],
      ...fields,
    });
    const partitions = answer.responses.flatMap((topic) => topic.partitions);
    const words = partitions.flatMap((one) => [
      ...[nameOf(one), nameOf({ errorCode: one.acknowledgeErrorCode })],
      ...one.acquiredRecords.map(
        (range) => `${range.firstOffset}-${range.lastOffset}#${range.deliveryCount}`,
      ),
    ]);
    return [nameOf(answer), ...words].filter((word) => word !== 'ok').join(' ');
  }

  async acknowledge(shareSessionEpoch: number, ...ranges: readonly Range[]): Promise<string> {
    const request = { ...this.id, shareSessionEpoch, topics: this.topics(...ranges) };
    const answer = await this.client.ask('ShareAcknowledge', 2, request);
    return nameOf(answer.responses[0]?.partitions[0] ?? answer);
  }
}

function withQueue(script: (a: Member, world: GatewayWorld) => Promise<void>): Promise<void> {
  return atGateway(async (world) => {
    const records = batchOf('one', 'two', 'three');
    await world.cluster
      .broker(1)
      .produce({ topic: JOBS, partition: 0, records, acks: -1, timeoutMs: 1000 });
    const topics = [{ topicName: JOBS, partitions: [{ partitionIndex: 0, startOffset: 0 }] }];
    await world.client.ask('AlterShareGroupOffsets', 0, { groupId: 'queue', topics });
    const join = { groupId: 'queue', memberId: 'a', memberEpoch: 0, subscribedTopicNames: [JOBS] };
    await world.client.ask('ShareGroupHeartbeat', 1, join);
    await script(new Member(world, 'a'), world);
  });
}

describe('a share session', () => {
  test('acquires no records while its read quota is in debt, and continues afterward', () =>
    withQueue(async (a, { cluster, simulation }) => {
      const broker = cluster.broker(1);
      await broker.ask(changeQuotas, [{ clientId: null, limits: { consumer_byte_rate: 10 } }]);
      await pause(simulation, 1000);
      expect(await a.fetch(0)).toBe('0-2#1');
      await broker.produce({
        topic: JOBS,
        partition: 0,
        records: batchOf('four'),
        acks: -1,
        timeoutMs: 1000,
      });
      expect(await a.fetch(1, { topics: a.topics([0, 2, ACCEPT]) })).toBe('');
      expect(await a.fetch(2)).toBe('3-3#1');
    }));

  test('uses a single sequence of session epochs for both ShareFetch and ShareAcknowledge requests', () =>
    withQueue(async (a) => {
      expect(await a.fetch(1)).toBe('SHARE_SESSION_NOT_FOUND');
      expect(await a.fetch(0, { topics: a.topics([0, 0, ACCEPT]) })).toBe('INVALID_REQUEST');
      expect(await a.fetch(0)).toBe('0-2#1');
      expect(await a.acknowledge(0, [0, 0, ACCEPT])).toBe('INVALID_SHARE_SESSION_EPOCH');
      expect(await a.acknowledge(1, [0, 0, ACCEPT])).toBe('ok');
      expect(await a.fetch(1)).toBe('INVALID_SHARE_SESSION_EPOCH');
      expect(await a.fetch(2, { topics: a.topics([1, 2, ACCEPT, RELEASE]) })).toBe('2-2#2');
    }));

  test('applies the acknowledgements in the request that closes it, and releases its remaining records', () =>
    withQueue(async (a, world) => {
      await a.fetch(0);
      expect(await a.acknowledge(-1, [0, 0, ACCEPT])).toBe('ok');
      expect(await a.fetch(1)).toBe('SHARE_SESSION_NOT_FOUND');
      expect(await new Member(world, 'b').fetch(0)).toBe('1-2#2');
    }));

  test('is closed when its connection closes', () =>
    withQueue(async (a, world) => {
      const connection = await world.connect();
      expect(await new Member(world, 'b', connection).fetch(0)).toBe('0-2#1');
      expect(await a.fetch(0)).toBe('');
      connection.close();
      expect(await a.fetch(1)).toBe('0-2#2');
      expect(await new Member(world, 'b').fetch(1)).toBe('SHARE_SESSION_NOT_FOUND');
    }));

  test('that is reopened with epoch 0 on the same connection can still acknowledge the records that it acquired earlier', () =>
    withQueue(async (a) => {
      await a.fetch(0);
      expect(await a.fetch(0)).toBe('');
      expect(await a.acknowledge(1, [0, 2, ACCEPT])).toBe('ok');
    }));

  test('acquires no records from a partition that the request includes only to acknowledge records', () =>
    withQueue(async (a, world) => {
      await a.fetch(0);
      const forgottenTopicsData = [{ topicId: world.topicId, partitions: [0] }];
      expect(await a.fetch(1, { topics: a.topics([0, 2, RELEASE]), forgottenTopicsData })).toBe('');
      expect(await a.fetch(2, { topics: [] })).toBe('');
      expect(await new Member(world, 'b').fetch(0)).toBe('0-2#2');
    }));

  test('responds immediately to a ShareFetch that carries acknowledgements, without waiting for new records', () =>
    withQueue(async (a) => {
      await a.fetch(0);
      // `maxWaitMs` exceeds the simulation's time limit, so the test fails if the broker waits.
      expect(await a.fetch(1, { topics: a.topics([0, 2, ACCEPT]), maxWaitMs: 300_000 })).toBe('');
    }));

  test('returns no more than maxRecords records in record-limit mode, and lets the member renew its acquisition locks', () =>
    withQueue(async (a, world) => {
      expect(await a.fetch(0, { maxBytes: 0 })).toBe('');
      expect(await a.fetch(0, { maxRecords: 2, shareAcquireMode: 1 })).toBe('0-1#1');
      await pause(world.simulation, 20_000);
      const renewal = { isRenewAck: true, topics: a.topics([0, 0, RENEW]) };
      expect(await a.fetch(1, renewal)).toBe('INVALID_REQUEST');
      const nothing = { maxRecords: 0, maxBytes: 0, minBytes: 0, maxWaitMs: 0 };
      expect(await a.fetch(1, { ...renewal, ...nothing })).toBe('');
      await pause(world.simulation, 20_000);
      expect(await a.acknowledge(2, [1, 1, ACCEPT])).toBe('INVALID_RECORD_STATE');
      expect(await a.acknowledge(3, [0, 0, ACCEPT])).toBe('ok');
    }));
});

describe('bad input', () => {
  test.each<[string, Range[], string]>([
    ['for a record that was never acquired', [[0, 3, ACCEPT]], 'INVALID_RECORD_STATE'],
    ['that covers every possible offset', [[0, 2 ** 53 - 2, ACCEPT]], 'INVALID_RECORD_STATE'],
    ['whose last offset is lower than its first offset', [[2, 0, ACCEPT]], 'INVALID_REQUEST'],
    [
      'with overlapping offset ranges',
      [
        [0, 1, ACCEPT],
        [1, 2, ACCEPT],
      ],
      'INVALID_REQUEST',
    ],
    ['without an acknowledge type', [[0, 2]], 'INVALID_REQUEST'],
    ['with fewer acknowledge types than offsets', [[0, 2, ACCEPT, ACCEPT]], 'INVALID_REQUEST'],
    ['with an unknown acknowledge type', [[0, 2, 5]], 'INVALID_REQUEST'],
    ['of type RENEW in a request that does not set IsRenewAck', [[0, 2, RENEW]], 'INVALID_REQUEST'],
  ])(
    'an invalid acknowledgement (here, one %s) is rejected and changes nothing',
    (_, ranges, error) =>
      withQueue(async (a) => {
        await a.fetch(0);
        expect(await a.acknowledge(1, ...ranges)).toBe(error);
        expect(await a.acknowledge(2, [0, 2, ACCEPT])).toBe('ok');
      }),
  );

  test('a member cannot acknowledge the records of another member', () =>
    withQueue(async (a, world) => {
      await a.fetch(0);
      const b = new Member(world, 'b');
      await b.fetch(0);
      expect(await b.acknowledge(1, [0, 2, ACCEPT])).toBe('INVALID_RECORD_STATE');
      expect(await a.acknowledge(1, [0, 2, ACCEPT])).toBe('ok');
    }));

  test('unknown partitions get an error, while the other partitions return records', () =>
    withQueue(async (a, { topicId, simulation }) => {
      const partitions = [{ partitionIndex: 7, acknowledgementBatches: [] }];
      const unknown = { topicId: uuid('AAAAAAAAAAAAAAAAAAAABA'), partitions };
      const words = await a.fetch(0, { topics: [...a.topics(), { topicId, partitions }, unknown] });
      expect(words).toMatch(/UNKNOWN_TOPIC_OR_PARTITION UNKNOWN_TOPIC_ID$/);
      // A ShareFetch returns as soon as a partition has an error, possibly before the valid
      // partition is ready. So the records can be in either the first response or the second.
      await pause(simulation, 100);
      expect(`${words} ${await a.fetch(1)}`).toContain('0-2#1');
    }));

  test('a ShareFetch is rejected with INVALID_REQUEST if its group id, member id or acquire mode is invalid, or if it has more than 10,000 partitions', () =>
    withQueue(async (a, { topicId }) => {
      const partitions = Array.from({ length: 10_001 }, (_, partitionIndex) => ({
        partitionIndex,
        acknowledgementBatches: [],
      }));
      const wrong: Fetch[] = [
        { groupId: null },
        { memberId: null },
        { memberId: 'm'.repeat(256) },
        { shareAcquireMode: 2 },
        { topics: [{ topicId, partitions }] },
      ];
      for (const fields of wrong) expect(await a.fetch(0, fields)).toBe('INVALID_REQUEST');
      expect(await a.fetch(1)).toBe('SHARE_SESSION_NOT_FOUND');
    }));

  test('a new share session is rejected while the broker has 2,000 sessions, and is accepted after sessions end', () =>
    withQueue(async (a, world) => {
      await a.fetch(0);
      const crowd = await world.connect();
      const open = (id: string, client = crowd) =>
        new Member(world, id, client).fetch(0, { topics: [] });
      const answers = await Promise.all(Array.from({ length: 1999 }, (_, at) => open(`m${at}`)));
      expect(new Set(answers)).toEqual(new Set(['']));
      expect(await open('late', world.client)).toBe('SHARE_SESSION_LIMIT_REACHED');
      expect(await a.acknowledge(1, [0, 2, ACCEPT])).toBe('ok');
      crowd.close();
      await pause(world.simulation, 100);
      expect(await open('late', world.client)).toBe('');
    }));
});

test('FindCoordinator returns the coordinator for a share partition key, and rejects a malformed key', () =>
  atGateway(async ({ client, topicId }) => {
    const coordinatorKeys = [`a:b:${topicId}:0`, 'queue'];
    const { coordinators } = await client.ask('FindCoordinator', 6, {
      keyType: 2,
      coordinatorKeys,
    });
    expect(coordinators.map((one) => [nameOf(one), one.nodeId])).toEqual([
      ['ok', 1],
      ['INVALID_REQUEST', -1],
    ]);
  }));
