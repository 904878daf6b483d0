// Goal: a misbehaving client gets a typed error with a next step, and other clients are unaffected.
// Method: real brokers and sockets. After each case, producing, subscribing and groups must still
// work on the same cluster.
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { WebSocket } from 'ws';
import { BatchBuilder } from '../../../src/record/batch-builder.ts';
import type { FlotillaConnection } from '../../../src/client/connection/node-connection.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { errorResponseFromWire } from '../../../src/api/wire/responses.ts';
import {
  decodeServerFrame,
  encodeRequest,
  PROTOCOL_VERSION,
  type Request,
  type ServerFrame,
} from '../../../src/protocol/client-frame.ts';
import { startCluster, type TestCluster } from '../../../src/testing/index.ts';
import { joinAndSync, joinRequest, persistently, sync } from '../../support/group-member.ts';
import { producedBatch } from '../../support/producer-batches.ts';
import { closeCode, openSocket } from './raw-sockets.ts';

const MIB = 1024 * 1024;
const CREDIT_MAX = 2 ** 31 - 1;

let cluster: TestCluster;
let client: FlotillaConnection;

beforeAll(async () => {
  // Delay the first rebalance, so that members that join at the same time end up in the same
  // generation.
  const config = { 'group.initial.rebalance.delay.ms': 100 };
  cluster = await startCluster({ topics: { orders: 1 }, config });
  client = await cluster.client();
});
afterAll(() => cluster[Symbol.asyncDispose]());

/** A client that has completed the handshake and can send arbitrary frames. */
class RawClient {
  readonly socket: WebSocket;
  private readonly frames: ServerFrame[] = [];
  private wake: () => void = () => undefined;

  private constructor(socket: WebSocket) {
    this.socket = socket;
    socket.on('message', (data) => {
      this.frames.push(decodeServerFrame(data as Buffer));
      this.wake();
    });
  }

  static async open(): Promise<RawClient> {
    const raw = new RawClient(await openSocket(cluster.url));
    const version = { protocolVersionMin: PROTOCOL_VERSION, protocolVersionMax: PROTOCOL_VERSION };
    await raw.ask(1, { hello: { clientName: 'raw', ...version } });
    return raw;
  }

  send(id: number, request: Request): void {
    this.socket.send(Buffer.concat(encodeRequest(id, request)));
  }

  /** The next frame with this correlation id. */
  async next(id: number): Promise<ServerFrame> {
    for (;;) {
      const at = this.frames.findIndex(({ correlationId }) => correlationId === id);
      if (at >= 0) return this.frames.splice(at, 1)[0]!;
      await new Promise<void>((resolve) => (this.wake = resolve));
    }
  }

  ask(id: number, request: Request): Promise<ServerFrame> {
    this.send(id, request);
    return this.next(id);
  }

  async errorOf(id: number, request: Request): Promise<BrokerError> {
    const { error } = await this.ask(id, request);
    return errorResponseFromWire(error!);
  }

  /** Checks that the broker still serves this client. */
  async expectServed(): Promise<void> {
    const { describeCluster } = await this.ask(999, { describeCluster: {} });
    expect(describeCluster?.brokers).toHaveLength(3);
    this.socket.terminate();
  }
}

async function refusal(work: Promise<unknown>): Promise<BrokerError> {
  return work.then(
    () => expect.unreachable('it was not refused'),
    (error: unknown) => error as BrokerError,
  );
}

const SUBSCRIBE = { topic: 'orders', partition: 0, earliest: {} } as const;

describe('a subscription', () => {
  it('that does not exist causes addCredit and unsubscribe requests to fail with INVALID_REQUEST', async () => {
    const raw = await RawClient.open();
    const credit = await raw.errorOf(2, { addCredit: { subscription: 77, bytes: 1, records: 1 } });
    expect(credit).toMatchObject({ errorName: 'INVALID_REQUEST', retriable: false });
    expect(credit.message).toContain('There is no subscription 77');
    const end = await raw.errorOf(3, { unsubscribe: { subscription: 77 } });
    expect(end).toMatchObject({ errorName: 'INVALID_REQUEST', retriable: false });
    await raw.expectServed();
  });

  it('is rejected if it asks for more flow-control credit, in bytes or records, than the broker allows', async () => {
    const raw = await RawClient.open();
    for (const credit of [
      { creditBytes: CREDIT_MAX + 1, creditRecords: 1 },
      { creditBytes: 1, creditRecords: 2 ** 32 - 1 },
    ]) {
      const error = await raw.errorOf(2, { subscribe: { ...SUBSCRIBE, ...credit } });
      expect(error).toMatchObject({ errorName: 'INVALID_REQUEST', retriable: false });
    }
    await raw.expectServed();
  });

  it('is closed when its flow-control credit overflows, without affecting others', async () => {
    const raw = await RawClient.open();
    const credit = { creditBytes: CREDIT_MAX, creditRecords: CREDIT_MAX };
    for (const id of [5, 6]) {
      const { subscribe } = await raw.ask(id, { subscribe: { ...SUBSCRIBE, ...credit } });
      expect(subscribe).toBeTruthy();
    }
    // Subscription 5 already has the maximum credit. Add the largest amount that a frame can hold.
    const most = { bytes: 2 ** 32 - 1, records: 2 ** 32 - 1 };
    const error = await raw.errorOf(7, { addCredit: { subscription: 5, ...most } });
    expect(error).toMatchObject({ errorName: 'INVALID_REQUEST', retriable: false });
    expect(error.message).toContain(String(CREDIT_MAX));
    const { subscriptionEnded } = await raw.next(5);
    expect(errorResponseFromWire(subscriptionEnded!.error!).errorName).toBe('INVALID_REQUEST');
    await produce(plainBatch('for the other one'));
    expect((await raw.next(6)).subscribedRecords).toBeTruthy();
    await raw.expectServed();
  });
});

describe('a group', () => {
  it('rejects a commit from an old generation', async () => {
    const groupId = 'old-generation';
    const joined = () => joinAndSync(client, groupId);
    const { memberId, generationId } = await whenLoaded(joined);
    const commitIn = (generation: number) =>
      client.group({
        kind: 'commit-offsets',
        groupId,
        memberId,
        generationId: generation,
        offsets: [{ topic: 'orders', partition: 0, offset: generation, metadata: '' }],
      });
    const again = client.group(joinRequest(groupId, memberId));
    const later = await sync(client, groupId, await again, () => ['all']);
    expect(later.generationId).toBe(generationId + 1);
    expect((await commitIn(later.generationId)).partitions).toEqual([
      { topic: 'orders', partition: 0 },
    ]);
    for (const wrong of [generationId, later.generationId + 1]) {
      expect(await refusal(commitIn(wrong))).toMatchObject({
        errorName: 'ILLEGAL_GENERATION',
        retriable: false,
      });
    }
    const partitions = [{ topic: 'orders', partition: 0 }];
    const { offsets } = await client.group({ kind: 'fetch-offsets', groupId, partitions });
    expect(offsets[0]?.offset).toBe(later.generationId);
  });

  it('with a 10 MB name is rejected by both the client and the gateway', async () => {
    const groupId = 'g'.repeat(10 * MIB);
    const findIt: Request = { findCoordinator: { groupId } };
    expect(await refusal(client.findCoordinator(groupId))).toMatchObject({
      errorName: 'MESSAGE_TOO_LARGE',
    });
    const raw = await RawClient.open();
    const closed = closeCode(raw.socket);
    raw.send(2, findIt);
    expect(await closed).toBe(1009);
  });

  it('id is rejected with INVALID_GROUP_ID if it is 250 characters long, and with MESSAGE_TOO_LARGE if it is 2 MiB', async () => {
    const raw = await RawClient.open();
    const large = await raw.errorOf(2, { findCoordinator: { groupId: 'g'.repeat(2 * MIB) } });
    expect(large).toMatchObject({ errorName: 'MESSAGE_TOO_LARGE', retriable: false });
    const long = await raw.errorOf(3, { findCoordinator: { groupId: 'g'.repeat(250) } });
    expect(long).toMatchObject({ errorName: 'INVALID_GROUP_ID', retriable: false });
    const join = await refusal(client.group(joinRequest('g'.repeat(250), '')));
    expect(join.errorName).toBe('INVALID_GROUP_ID');
    expect(join.message).toContain('249');
    await raw.expectServed();
  });

  it("reports the remote address of a member's connection as its client host, ignoring the host in the JoinGroup request", async () => {
    const groupId = 'elsewhere';
    const join = joinRequest(groupId, '', {
      clientHost: '/192.0.2.1',
      requiresKnownMemberId: false,
    });
    const { memberId } = await whenLoaded(() => client.group(join));
    const { groups } = await client.group({ kind: 'describe', groupIds: [groupId] });
    expect(groups[0]?.members).toMatchObject([{ memberId, clientHost: '/127.0.0.1' }]);
  });

  it('continues without a member that joins but never syncs', async () => {
    const groupId = 'never-syncs';
    const times = { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 400 };
    const idOf = (): Promise<string> =>
      whenLoaded(async () => (await client.group(joinRequest(groupId, '', times))).memberId);
    const [steady, mute] = [await idOf(), await idOf()];
    const joins = [steady, mute].map((id) => client.group(joinRequest(groupId, id, times)));
    const [joined, joinedMute] = await Promise.all(joins);
    const { generationId, leader } = joined!;
    const silent = leader === steady ? mute : steady;
    const other = leader === steady ? steady : mute;
    await sync(client, groupId, leader === steady ? joined! : joinedMute!, () => ['a', 'b']);
    const heartbeat = (memberId: string) =>
      client.group({ kind: 'heartbeat', groupId, memberId, generationId });
    // The member that never sent SyncGroup is removed after its rebalance timeout, long before its
    // session would expire. That starts another rebalance.
    await expect
      .poll(async () => (await refusal(heartbeat(other))).errorName)
      .toBe('REBALANCE_IN_PROGRESS');
    const alone = await client.group(joinRequest(groupId, other, times));
    expect(alone.members.map(({ memberId }) => memberId)).toEqual([other]);
    await sync(client, groupId, alone, () => ['all']);
    const late = client.group({
      kind: 'sync',
      groupId,
      memberId: silent,
      generationId,
      assignments: [],
    });
    expect(await refusal(late)).toMatchObject({ errorName: 'UNKNOWN_MEMBER_ID', retriable: false });
  });

  it('tells waiting members to rejoin if the leader never sends an assignment', async () => {
    const groupId = 'leader-never-syncs';
    const times = { sessionTimeoutMs: 30_000, rebalanceTimeoutMs: 400 };
    const idOf = (): Promise<string> =>
      whenLoaded(async () => (await client.group(joinRequest(groupId, '', times))).memberId);
    const ids = [await idOf(), await idOf()];
    const joined = await Promise.all(
      ids.map((id) => client.group(joinRequest(groupId, id, times))),
    );
    const { generationId, leader } = joined[0]!;
    const memberId = ids.find((id) => id !== leader)!;
    const waiting = client.group({
      kind: 'sync',
      groupId,
      memberId,
      generationId,
      assignments: [],
    });
    expect(await refusal(waiting)).toMatchObject({ errorName: 'REBALANCE_IN_PROGRESS' });
  });
});

describe('a producer', () => {
  it('is fenced after another instance has bumped the epoch', async () => {
    const { producerId: id } = await client.initProducerId();
    await produce(producedBatch({ id, epoch: 0, sequence: 0 }));
    await produce(producedBatch({ id, epoch: 1, sequence: 0 }));
    const stale = await refusal(produce(producedBatch({ id, epoch: 0, sequence: 1 })));
    expect(stale).toMatchObject({ errorName: 'INVALID_PRODUCER_EPOCH', retriable: false });
    expect(stale.message).toContain('a newer instance has taken over');
    const { baseOffset } = await produce(producedBatch({ id, epoch: 1, sequence: 1 }));
    expect(baseOffset).toBeGreaterThan(0);
  });

  it('that skips a sequence number gets an error that states the expected sequence number', async () => {
    const { producerId: id } = await client.initProducerId();
    await produce(producedBatch({ id, sequence: 0 }));
    const gap = await refusal(produce(producedBatch({ id, sequence: 2 })));
    expect(gap.errorName).toBe('OUT_OF_ORDER_SEQUENCE_NUMBER');
    expect(gap.message).toContain('sent sequence 2, but 1 is expected');
  });
});

/**
 * Retries `work` until the group coordinator is ready. That can take a moment, because the first
 * group request has to create the offsets topic.
 */
function whenLoaded<T>(work: () => Promise<T>): Promise<T> {
  return persistently(work, (ms) => new Promise((resolve) => setTimeout(resolve, ms)));
}

function produce(records: Uint8Array) {
  return client.produce({ topic: 'orders', partition: 0, acks: -1, timeoutMs: 10_000, records });
}

function plainBatch(value: string): Uint8Array {
  const builder = new BatchBuilder();
  builder.append({ key: null, value: new TextEncoder().encode(value), timestampMs: 1000 });
  return builder.finish();
}
