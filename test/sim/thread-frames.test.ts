// Goal: the main thread passes the Raft messages of shards on as bytes, and a broker treats them as it does with one thread.
// Method: whole brokers in virtual time, with a look at the calls between host, links and shards.
import { afterEach, expect, test, vi } from 'vitest';
import { encodePeerFrame } from '../../src/host/peer-codec.ts';
import type { RaftItem } from '../../src/host/peer-item.ts';
import { Peers } from '../../src/host/peers.ts';
import { OtherShards } from '../../src/host/shards/other-shards.ts';
import { nodeId, term } from '../../src/model/ids.ts';
import { afterBatch, position } from '../../src/model/position.ts';
import { partitionKey, type PartitionId } from '../../src/model/topic-partition.ts';
import type { Message } from '../../src/raft/messages.ts';
import { stampBatch } from '../../src/record/batch-header.ts';
import { batchOf, inWorld, pause, readAll, type World } from '../support/sim-broker.ts';

const TOPIC = 'orders';
const PARTITIONS = [0, 1, 2, 3, 4, 5];
const THREE = { brokers: 3, settings: { threads: 2 } };

afterEach(() => vi.restoreAllMocks());

/** Returns the id of its first partition. */
async function create({ cluster, simulation }: World): Promise<PartitionId> {
  const broker = cluster.broker(1);
  const replicationFactor = cluster.ids.length;
  await broker.createTopic({ name: TOPIC, partitionCount: PARTITIONS.length, replicationFactor });
  await pause(simulation, 1000);
  const [topic] = await broker.describeTopics([TOPIC]);
  return { topicId: topic!.topicId!, partition: 0 };
}

function write({ cluster }: World, partition: number, value: string) {
  const records = batchOf(value);
  return cluster.broker(1).produce({ topic: TOPIC, partition, acks: -1, records, timeoutMs: 3000 });
}

test('among brokers with as many threads, the main thread neither decodes nor encodes them', () =>
  inWorld(THREE, async (world) => {
    await create(world);
    const decoded = vi.spyOn(OtherShards.prototype, 'received');
    const encoded = vi.spyOn(Peers.prototype, 'send');
    for (const value of ['a', 'b']) {
      await Promise.all(PARTITIONS.map((partition) => write(world, partition, value)));
    }
    const kinds = [...decoded.mock.calls, ...encoded.mock.calls].map(([, { kind }]) => kind);
    expect(kinds).not.toContain('raft');
    // A large batch takes the way through the link.
    await write(world, 0, 'c'.repeat(300_000));
    expect(encoded.mock.calls.map(([, { kind }]) => kind)).toContain('raft');
    expect(await readAll(world.cluster.broker(2), TOPIC, 0)).toHaveLength(3);
  }));

test('a batch that was damaged on its way ends the connection, and comes again', () => {
  const lines: string[] = [];
  return inWorld({ ...THREE, onLogLine: (line) => void lines.push(line) }, async (world) => {
    const key = partitionKey(await create(world));
    const send = vi.spyOn(Peers.prototype, 'sendEncoded');
    send.mockImplementationOnce(function (this: Peers, to, frame) {
      this.sendEncoded(to, frame.with(frame.length - 1, frame.at(-1)! ^ 1));
    });
    await write(world, 0, 'whole');
    await pause(world.simulation, 3000);
    expect(lines.join('\n')).toMatch(/peer-disconnected.*malformed: a batch fails its checksum/);
    const marks = world.cluster.ids.map((id) => world.cluster.replica(id, key)!.highWatermark);
    expect(marks).toEqual([1, 1, 1]);
  });
});

/** Of a term that is over, so that the replica only refuses it. */
function staleItem(id: PartitionId, value: string): RaftItem {
  const [bytes, prev, old] = [batchOf(value), position(0, 0), term(0)];
  stampBatch(bytes, 0, old);
  const entries = [{ kind: 'batch', prev, end: afterBatch(prev, 1), term: old, bytes } as const];
  const rest = { prevLogIndex: prev, prevLogTerm: old, leaderCommit: prev, readContext: 0 };
  return { kind: 'raft', id, message: { kind: 'append-entries', term: old, entries, ...rest } };
}

test.each(['frame', 'item'])('a small batch in a %s keeps no large neighbour alive', (way) => {
  const keptBytes: number[] = [];
  const received = (_replica: unknown, _from: unknown, message: Message): void => {
    if (message.kind !== 'append-entries' || message.term !== 0) return;
    for (const entry of message.entries) {
      if (entry.kind === 'batch') keptBytes.push(entry.bytes.buffer.byteLength);
    }
  };
  const watcherOf = () => ({ opened: () => undefined, drained: () => undefined, received });
  return inWorld({ ...THREE, watcherOf }, async (world) => {
    const id = await create(world);
    const others = world.cluster.node(1).replicas.others!;
    for (const item of [staleItem(id, 'small'), staleItem(id, 'x'.repeat(100_000))]) {
      if (way === 'item') others.received(nodeId(2), item);
      else others.passesOn(nodeId(2), new Uint8Array(Buffer.concat(encodePeerFrame([item]))));
    }
    await pause(world.simulation, 100);
    expect(keptBytes.map((bytes) => bytes < 1000)).toEqual([true, false]);
  });
});

test('a replica counts as open when it is opened again after a close that failed', () => {
  const added = vi.spyOn(OtherShards.prototype, 'addReplica');
  return inWorld({ brokers: 1, settings: { threads: 2 } }, async (world) => {
    await create(world);
    const [spec] = added.mock.calls[0]!;
    const [key, host] = [partitionKey(spec.id), world.cluster.node(1).replicas];
    const replica = world.cluster.replica(1, key)!;
    vi.spyOn(replica, 'stop').mockImplementationOnce(async () => {
      await replica.stop();
      throw new Error('not closed');
    });
    await expect(host.others!.closeReplica(spec.id)).rejects.toThrow('not closed');
    await host.addReplica(spec);
    expect(host.isOpen(key)).toBe(true);
  });
});
