// Goal: a request waits for the earlier ones that could change its result, and for no others.
// Method: decoded requests that finish when the test says so, and a session with a fake broker.
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { deferred } from '../../../../src/client/deferred.ts';
import { isLongPoll, RequestOrder } from '../../../../src/gateway/kafka/request-order.ts';
import type { ApiName } from '../../../../src/protocol/kafka/api-registry.ts';
import type { KafkaRequest } from '../../../../src/protocol/kafka/frames.ts';
import { batchOf, RECEIPT } from '../broker.ts';
import { settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';

const write = (index: number, acks = -1) => ({
  acks,
  timeoutMs: 1000,
  transactionalId: null,
  topicData: [{ name: 't', partitionData: [{ index, records: batchOf(100) }] }],
});
const commit = (committedOffset: number) => ({
  groupId: 'g',
  topics: [{ partitions: [{ committedOffset }] }],
});
const REQUESTS = {
  write0: ['Produce', write(0)],
  write1: ['Produce', write(1)],
  writeById: ['Produce', { ...write(0), topicData: [{ name: '', partitionData: [{ index: 0 }] }] }],
  txnWrite0: ['Produce', { ...write(0), transactionalId: 'x' }],
  txnAdd1: [
    'AddPartitionsToTxn',
    {
      v3AndBelowTransactionalId: 'x',
      v3AndBelowTopics: [{ name: 't', partitions: [1] }],
      transactions: [],
    },
  ],
  txnEnd: ['EndTxn', { transactionalId: 'x' }],
  delete0: ['DeleteRecords', { topics: [{ name: 't', partitions: [{ partitionIndex: 0 }] }] }],
  offsets: ['ListOffsets', {}],
  fetch: ['Fetch', {}],
  shareFetch: ['ShareFetch', { groupId: 'g', topics: [] }],
  metadata: ['Metadata', {}],
  create: ['CreateTopics', {}],
  commit: ['OffsetCommit', commit(5)],
  reset: ['OffsetCommit', commit(-2)],
  committed: ['OffsetFetch', { groups: [{ groupId: 'g' }] }],
  join: ['JoinGroup', { groupId: 'g' }],
  sync: ['SyncGroup', { groupId: 'g' }],
  leave: ['LeaveGroup', { groupId: 'g' }],
  heartbeat: ['Heartbeat', { groupId: 'g' }],
  consumerHeartbeat: ['ConsumerGroupHeartbeat', { groupId: 'g' }],
} satisfies Record<string, [ApiName, object]>;
type Label = keyof typeof REQUESTS;

function send(labels: readonly Label[]) {
  const order = new RequestOrder({ topicName: () => 't' });
  const started: number[] = [];
  const requests = labels.map((label, index) => {
    const [name, body] = REQUESTS[label];
    const request = { name, body } as KafkaRequest;
    void order.run(request, async () => started.push(index));
    return request;
  });
  return { order, requests, started };
}

test.each([
  'write0 write0 metadata write1 commit create',
  'commit commit heartbeat consumerHeartbeat join',
  'write0 (offsets) (fetch) (delete0) write1 commit',
  'write1 delete0 (write0)',
  'writeById (delete0) (create)',
  'commit (committed) (commit) (consumerHeartbeat) heartbeat write0',
  'reset (commit)',
  'txnWrite0 txnAdd1 (write1)',
  'txnWrite0 (txnEnd) write1',
  'create (metadata) (write0) (create) heartbeat',
  'fetch shareFetch join sync metadata offsets leave write0 create',
])('only the requests in parentheses wait: %s', (script) => {
  const labels = script.match(/\w+/g) as Label[];
  const { started } = send(labels);
  const shown = labels.map((label, index) => (started.includes(index) ? label : `(${label})`));
  expect(shown.join(' ')).toBe(script);
});

test('all requests start although no long poll or Metadata request ends, and those of one API in order', async () => {
  const scripts = fc.array(fc.constantFrom(...(Object.keys(REQUESTS) as Label[])), { size: '+1' });
  await fc.assert(
    fc.property(scripts, fc.iterator(fc.nat(), { minLength: Infinity }), (labels, choices) => {
      const { order, requests, started } = send(labels);
      const left = new Set(requests.filter((one) => !isLongPoll(one) && one.name !== 'Metadata'));
      for (const choice of choices) {
        const running = started.map((index) => requests[index]!).filter((one) => left.has(one));
        if (running.length === 0) break;
        const request = running[choice % running.length]!;
        left.delete(request);
        order.finished(request);
      }
      expect(started).toHaveLength(labels.length);
      for (const name of ['Produce', 'OffsetCommit', 'Fetch', 'ShareFetch']) {
        const indexes = started.filter((index) => requests[index]!.name === name);
        expect(indexes).toEqual(indexes.toSorted((a, b) => a - b));
      }
    }),
    { seed: 1 },
  );
});

test.each([
  ['closed', [1], 0],
  ['drain', [0, 1], 2],
] as const)('after %s(), the waiting writes to %j are stored', async (end, stored, responses) => {
  const added = deferred<void>();
  const written: number[] = [];
  const broker = localBroker(
    {},
    {
      addPartitions: () => added.promise,
      produce: async ({ partition }) => {
        written.push(partition);
        return RECEIPT;
      },
    },
  );
  const world = new SessionWorld(broker, { budgetBytes: 1 });
  const topics = [{ name: 't', count: 2, assignments: null }];
  world.ask('CreatePartitions', 1, { topics, timeoutMs: 1000, validateOnly: false });
  world.ask('Produce', 7, write(0));
  world.ask('Produce', 7, write(1, 0));
  world.session[end]('test');
  await settle();
  expect(written).toEqual([]);
  added.resolve();
  await settle();
  expect(written).toEqual(stored);
  expect(world.take()).toHaveLength(responses);
  expect(world.isEnded).toBe(true);
  expect(world.budget.isExhaustedFor(1e9)).toBe(false);
});
