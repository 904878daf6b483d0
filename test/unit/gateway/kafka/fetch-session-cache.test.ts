// Goal: a fetch session is closed when its client violates the protocol, or evicted when the cache
// is full. A closed session leaks nothing.
// Method: send Fetch requests for an initially empty log.
//
// The records that clients receive are checked in test/sim/kafka/fetch-sessions.test.ts.
import { beforeEach, describe, expect, it } from 'vitest';
import {
  readPartitions,
  MultiPartitionReads,
} from '../../../../src/cluster/replicas/multi-partition-reads.ts';
import { FetchSessions } from '../../../../src/gateway/kafka/fetch-session-cache.ts';
import { ERRORS } from '../../../../src/model/errors.ts';
import { singleReplica, type SingleReplica } from '../../../support/single-replica.ts';
import { ManualClock, settle } from '../recording-connection.ts';
import { localBroker, SessionWorld } from './session-world.ts';

const TWO_MINUTES_MS = 120_000;
const SLOTS = 2;
const PARTITIONS_MAX = 8;

let rig: SingleReplica;
let clock: ManualClock;
let sessions: FetchSessions;
beforeEach(async () => {
  rig = await singleReplica();
  clock = new ManualClock();
  const limits = { fetchSessionsMax: SLOTS, fetchSessionPartitionsMax: PARTITIONS_MAX };
  sessions = new FetchSessions(limits, clock);
});

function connect(): SessionWorld {
  const { replica } = rig;
  const modules = { replicaOf: () => replica, clock: rig.clock };
  const broker = localBroker({
    openReader: () => new MultiPartitionReads(modules),
    read: (request) => readPartitions(request, modules),
  });
  return new SessionWorld(broker, { fetchSessions: sessions });
}

interface Asked {
  readonly id?: number;
  readonly epoch: number;
  /** The number of partitions, numbered from 0. */
  readonly partitions?: number;
  readonly forgotten?: readonly number[];
  readonly version?: number;
}

async function fetch(
  client: SessionWorld,
  { id = 0, epoch, partitions: count = 0, forgotten = [], version = 12 }: Asked,
): Promise<{ error: number; id: number; told: number }> {
  const partitions = Array.from({ length: count }, (_, partition) => ({
    partition,
    fetchOffset: 0,
    partitionMaxBytes: 1e6,
  }));
  client.ask('Fetch', version, {
    maxWaitMs: 0,
    minBytes: 1,
    maxBytes: 1e6,
    isolationLevel: 0,
    sessionId: id,
    sessionEpoch: epoch,
    topics: count === 0 ? [] : [{ topic: 't', partitions }],
    forgottenTopicsData: forgotten.length === 0 ? [] : [{ topic: 't', partitions: [...forgotten] }],
  });
  await settle();
  const { errorCode, sessionId, responses } = client.take<'Fetch'>()[0]!.body;
  const told = responses.reduce((sum, topic) => sum + topic.partitions.length, 0);
  return { error: errorCode, id: sessionId, told };
}

/** The number of readers that are waiting on the replica. */
const waiting = (): number => rig.replica.waiters.queueLength.length;

describe('a client', () => {
  it('lists its partitions only in the first fetch of a session, and later responses include only the partitions that have changed', async () => {
    const client = connect();
    const { id } = await fetch(client, { epoch: 0, partitions: 3 });
    expect(id).toBeGreaterThan(0);
    expect(await fetch(client, { id, epoch: 1 })).toEqual({ error: 0, id, told: 0 });
    void rig.append(1);
    await rig.sync();
    expect(await fetch(client, { id, epoch: 2 })).toEqual({ error: 0, id, told: 3 });
    const rest = { epoch: 3, forgotten: [0, 1] };
    expect(await fetch(client, { id, ...rest })).toEqual({ error: 0, id, told: 1 });
  });

  it('that violates the session protocol gets an error and can start a new session', async () => {
    const client = connect();
    const { id } = await fetch(client, { epoch: 0, partitions: 1 });
    const wrong = async (asked: Asked): Promise<number> => (await fetch(client, asked)).error;
    expect(await wrong({ id: id + 1, epoch: 1 })).toBe(ERRORS.FETCH_SESSION_ID_NOT_FOUND.code);
    expect(await wrong({ id: 0, epoch: 1 })).toBe(ERRORS.FETCH_SESSION_ID_NOT_FOUND.code);
    expect(await wrong({ id, epoch: 2 })).toBe(ERRORS.INVALID_FETCH_SESSION_EPOCH.code);
    const byIds = { id, epoch: 1, version: 13 };
    expect(await wrong(byIds)).toBe(ERRORS.FETCH_SESSION_TOPIC_ID_ERROR.code);
    const reopened = await fetch(client, { id, epoch: 0, partitions: 1 });
    expect(reopened).toMatchObject({ error: 0, told: 1 });
    expect(await wrong({ id, epoch: 1 })).toBe(ERRORS.FETCH_SESSION_ID_NOT_FOUND.code);
    expect(await wrong({ id: reopened.id, epoch: 1 })).toBe(0);
    expect(sessions.size).toBe(1);
  });

  it("cannot use another client's session", async () => {
    const { id } = await fetch(connect(), { epoch: 0, partitions: 1 });
    const { error } = await fetch(connect(), { id, epoch: 1 });
    expect(error).toBe(ERRORS.FETCH_SESSION_ID_NOT_FOUND.code);
  });

  it('leaves no fetch session or long poll behind, whether it closes the session, removes all its partitions or disconnects', async () => {
    const [closed, emptied, gone] = [connect(), connect(), connect()];
    const { id } = await fetch(closed, { epoch: 0, partitions: 2 });
    expect(waiting()).toBe(2);
    await fetch(closed, { id, epoch: -1 });
    expect([waiting(), sessions.size]).toEqual([0, 0]);
    const other = await fetch(emptied, { epoch: 0, partitions: 2 });
    const last = await fetch(emptied, { id: other.id, epoch: 1, forgotten: [0, 1] });
    expect([last.id, waiting(), sessions.size]).toEqual([0, 0, 0]);
    await fetch(gone, { epoch: 0, partitions: 2 });
    gone.connection.close('gone');
    expect([waiting(), sessions.size]).toEqual([0, 0]);
  });

  it('that never reuses its fetch sessions stops getting new ones', async () => {
    const client = connect();
    const ids: number[] = [];
    for (let turn = 0; turn < 5; turn += 1) {
      ids.push((await fetch(client, { epoch: 0, partitions: 2 })).id);
    }
    expect(ids.map((id) => id > 0)).toEqual([true, true, true, false, false]);
    expect([waiting(), sessions.size]).toEqual([0, 0]);
  });
});

describe('when the session cache is full', () => {
  const open = async (partitions: number): Promise<[SessionWorld, number]> => {
    const client = connect();
    return [client, (await fetch(client, { epoch: 0, partitions })).id];
  };

  it('a new client gets no session until an existing session has been idle for two minutes', async () => {
    const [used, usedId] = await open(1);
    const [idle, idleId] = await open(1);
    expect((await open(1))[1]).toBe(0);
    clock.pass(TWO_MINUTES_MS);
    await fetch(used, { id: usedId, epoch: 1 });
    clock.pass(1);
    expect((await open(1))[1]).toBeGreaterThan(0);
    const { error } = await fetch(idle, { id: idleId, epoch: 1 });
    expect(error).toBe(ERRORS.FETCH_SESSION_ID_NOT_FOUND.code);
    expect((await fetch(used, { id: usedId, epoch: 2 })).error).toBe(0);
  });

  it('a larger new session evicts the smallest session among those older than two minutes', async () => {
    const [large, largeId] = await open(3);
    const [small, smallId] = await open(2);
    expect((await open(4))[1]).toBe(0);
    clock.pass(TWO_MINUTES_MS + 1);
    await fetch(large, { id: largeId, epoch: 1 });
    await fetch(small, { id: smallId, epoch: 1 });
    expect((await open(2))[1]).toBe(0);
    expect((await open(3))[1]).toBeGreaterThan(0);
    expect((await fetch(large, { id: largeId, epoch: 2 })).error).toBe(0);
    const { error } = await fetch(small, { id: smallId, epoch: 2 });
    expect(error).toBe(ERRORS.FETCH_SESSION_ID_NOT_FOUND.code);
  });

  it("a session is rejected or closed if its partitions would exceed the cache's total partition limit", async () => {
    const [client, id] = await open(3);
    expect((await open(PARTITIONS_MAX - 2))[1]).toBe(0);
    const grown = await fetch(client, { id, epoch: 1, partitions: PARTITIONS_MAX + 1 });
    expect(grown).toMatchObject({ error: 0, id: 0 });
    expect([waiting(), sessions.size]).toEqual([0, 0]);
  });
});
