// Goal: if a topic needs brokers that have not registered yet, creating it fails with a retriable
// error. The error code matters, because kafkajs retries LEADER_NOT_AVAILABLE but not
// INVALID_REPLICATION_FACTOR.
//
// This file also tests that a broker's registration is updated when its rack, host or port changes.
import { describe, expect, it } from 'vitest';
import { nodeId } from '../../../src/model/ids.ts';
import { brokerOf, contextOf, Metadata } from './samples.ts';

function clusterOf(registered: number, members: readonly number[]): Metadata {
  const metadata = new Metadata(registered);
  metadata.context = { ...contextOf(), metadataMembers: new Set(members.map(nodeId)) };
  return metadata;
}

describe('a topic in a cluster whose brokers are still registering', () => {
  it('cannot be created until there are enough brokers for its replication factor, and the error is retriable', () => {
    const metadata = clusterOf(2, [1, 2, 3]);
    expect(metadata.refusal(() => metadata.create('orders', 1, 3))).toEqual({
      error: 'LEADER_NOT_AVAILABLE',
      message: 'A topic with 3 replicas has to wait: only 2 of 3 brokers have registered.',
    });
    metadata.handle({ kind: 'register-broker', broker: brokerOf(3) });
    expect(metadata.create('orders', 1, 3)).toMatchObject({ topic: { replicationFactor: 3 } });
  });

  it('is rejected with INVALID_REPLICATION_FACTOR if it needs more brokers than the complete cluster will have', () => {
    const metadata = clusterOf(2, [1, 2, 3]);
    expect(metadata.refusal(() => metadata.create('orders', 1, 4))).toMatchObject({
      error: 'INVALID_REPLICATION_FACTOR',
    });
  });

  it('is created immediately if enough brokers have registered for its replication factor', () => {
    const metadata = clusterOf(2, [1, 2, 3]);
    expect(metadata.create('orders', 1, 2)).toMatchObject({ topic: { replicationFactor: 2 } });
  });
});

it('a broker registration with a changed rack, host or port is appended to the metadata log, and an identical registration is not', () => {
  const metadata = new Metadata(2);
  const before = { ...brokerOf(1), rack: 'a' };
  metadata.handle({ kind: 'register-broker', broker: before });
  const changes = [{ rack: 'b' }, { host: 'elsewhere' }, { httpPort: 1 }, { peerPort: 1 }];
  for (const change of changes) {
    const broker = { ...before, ...change };
    metadata.handle({ kind: 'register-broker', broker });
    expect(metadata.image.broker(broker.nodeId)).toMatchObject(change);
    const { length } = metadata.log;
    metadata.handle({ kind: 'register-broker', broker });
    expect(metadata.log).toHaveLength(length);
  }
});
