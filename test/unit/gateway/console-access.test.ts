// Goal: the console is read-only while console.writes is off. Method: call each broker operation
// once as the console and once as a different client, and check which calls are rejected.
import { expect, it } from 'vitest';
import { listMoves, setBrokerState } from '../../../src/broker/admin-operation-registry.ts';
import type { BrokerApi } from '../../../src/api/broker-api.ts';
import { brokerFor } from '../../../src/gateway/access/console-access.ts';
import { Session } from '../../../src/gateway/ws/session.ts';
import { nodeId } from '../../../src/model/ids.ts';
import { encodeRequest } from '../../../src/protocol/client-frame.ts';
import { brokerWith, recordingLogger } from './broker.ts';
import { ManualClock, RecordingConnection, settle } from './recording-connection.ts';
import { sessionModules } from './session-modules.ts';

const TP = { topic: 'orders', partition: 0 };

/**
 * Maps each operation's name to a pair: whether the operation is a write, and a function that calls
 * it.
 */
const OPERATIONS: Readonly<Record<string, readonly [boolean, (broker: BrokerApi) => unknown]>> = {
  describeCluster: [false, (broker) => broker.describeCluster()],
  describeTopics: [false, (broker) => broker.describeTopics()],
  fetch: [
    false,
    (broker) => broker.fetch({ ...TP, offset: 0, bytesMin: 0, bytesMax: 1, waitMsMax: 0 }),
  ],
  listOffsets: [false, (broker) => broker.listOffsets({ ...TP, at: { kind: 'latest' } })],
  describeTopicConfig: [false, (broker) => broker.describeTopicConfig('orders')],
  describePartition: [false, (broker) => broker.describePartition(TP)],
  clusterHealth: [false, (broker) => broker.clusterHealth()],
  'group list': [false, (broker) => broker.group({ kind: 'list' })],
  'group delete': [true, (broker) => broker.group({ kind: 'delete', groupIds: ['g'] })],
  'list moves': [false, (broker) => broker.ask(listMoves, {})],
  'set broker state': [
    true,
    (broker) => broker.ask(setBrokerState, { nodeId: nodeId(1), state: 'draining' }),
  ],
  produce: [
    true,
    (broker) => broker.produce({ ...TP, acks: -1, timeoutMs: 1, records: new Uint8Array() }),
  ],
  createTopic: [true, (broker) => broker.createTopic({ name: 'a' })],
  deleteTopic: [true, (broker) => broker.deleteTopic('a')],
  addPartitions: [true, (broker) => broker.addPartitions('a', 2)],
  alterTopicConfig: [true, (broker) => broker.alterTopicConfig('a', {})],
  transferLeadership: [true, (broker) => broker.transferLeadership(TP, nodeId(1))],
  initProducerId: [true, (broker) => broker.initProducerId()],
  findCoordinator: [true, (broker) => broker.findCoordinator('g')],
};

/**
 * Returns true if the `console.writes` setting blocks the operation for the client with this name.
 * Other errors are ignored, because the mock broker fails most requests anyway.
 */
async function isRefused(ask: (broker: BrokerApi) => unknown, name: string, writes: boolean) {
  try {
    await ask(brokerFor(name, brokerWith(), writes));
    return false;
  } catch (error) {
    return (error as Error).message.includes('console.writes');
  }
}

it.each(Object.entries(OPERATIONS))(
  'the read-only web console rejects only write operations (operation: %s, write: %s)',
  async (_name, [isWrite, ask]) => {
    expect(await isRefused(ask, 'flotilla-console', false)).toBe(isWrite);
    expect(await isRefused(ask, 'flotilla-console', true)).toBe(false);
    expect(await isRefused(ask, 'kafkajs', false)).toBe(false);
  },
);

it.each([false, true])(
  'the broker advertises the console-writes feature and accepts writes from the console only if console writes are enabled (enabled: %s)',
  async (writes) => {
    const connection = new RecordingConnection();
    const modules = sessionModules(brokerWith(), new ManualClock(), recordingLogger());
    new Session({ ...modules, consoleWrites: writes }, connection);
    const hello = { clientName: 'flotilla-console', protocolVersionMin: 1, protocolVersionMax: 1 };
    connection.deliver(encodeRequest(1, { hello }));
    await settle();
    const [greeting] = connection.take();
    expect(greeting!.hello!.features!.includes('console-writes')).toBe(writes);
    connection.deliver(encodeRequest(2, { deleteTopic: { name: 'orders' } }));
    await settle();
    const name = writes ? 'UNKNOWN_SERVER_ERROR' : 'POLICY_VIOLATION';
    expect(connection.take()).toMatchObject([{ error: { name } }]);
  },
);
