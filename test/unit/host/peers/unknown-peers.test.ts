// Goal: a peer that is missing from the cluster metadata can send only Raft requests for the
// metadata partition. Its votes are ignored, and it is disconnected after a while unless it leads
// that partition.
// Method: tests `UnknownPeers` with stub connections, and then tests the handshake between
// simulated brokers.
import { describe, expect, test } from 'vitest';
import { encodeIdleHeartbeat } from '../../../../src/host/wire/idle-heartbeat.ts';
import { UnknownPeers, type MetadataView } from '../../../../src/host/peers/unknown-peers.ts';
import type { PeerItem } from '../../../../src/host/wire/peer-item.ts';
import type { PeerLink } from '../../../../src/host/peers/peer-link.ts';
import { nodeId, term, type NodeId } from '../../../../src/model/ids.ts';
import { ORIGIN } from '../../../../src/model/log-position.ts';
import { flotilla } from '../../../../src/protocol/generated/peer.js';
import type { Message } from '../../../../src/raft/messages.ts';
import { specOf, startHost, introduce } from '../../../support/host-rig.ts';
import { simulatedWorld, sleep } from '../../../support/worlds.ts';

const { id: GUIDE } = specOf('metadata', 0);
const { id: OTHER } = specOf('orders', 0);

function unknownPeersOf(metadataPartition: () => MetadataView | undefined): {
  readonly unknownPeers: UnknownPeers;
  readonly clock: ReturnType<typeof simulatedWorld>['clock'];
  readonly simulation: ReturnType<typeof simulatedWorld>['simulation'];
  readonly stopped: NodeId[];
} {
  const { simulation, clock } = simulatedWorld();
  const stopped: NodeId[] = [];
  const makeLink = (unknownPeer: NodeId): PeerLink =>
    ({ stop: () => stopped.push(unknownPeer) }) as unknown as PeerLink;
  return {
    unknownPeers: new UnknownPeers({ clock, metadataPartition, makeLink }),
    clock,
    simulation,
    stopped,
  };
}

describe('a peer that is missing from the cluster metadata', () => {
  test('is accepted while this broker does not know the leader of the metadata partition', () => {
    let metadataPartition: MetadataView | undefined;
    const { unknownPeers } = unknownPeersOf(() => metadataPartition);
    expect(unknownPeers.mayCome(nodeId(7))).toBe(false);
    metadataPartition = { id: GUIDE, leader: undefined };
    expect(unknownPeers.mayCome(nodeId(7))).toBe(true);
    metadataPartition = { id: GUIDE, leader: nodeId(2) };
    expect(unknownPeers.mayCome(nodeId(7))).toBe(false);
    expect(unknownPeers.mayCome(nodeId(2))).toBe(true);
  });

  test('is rejected when eight other unknown peers are already connected', () => {
    const { unknownPeers, stopped } = unknownPeersOf(() => ({ id: GUIDE, leader: undefined }));
    for (let id = 11; id <= 18; id += 1) unknownPeers.welcome(nodeId(id));
    expect(unknownPeers.mayCome(nodeId(19))).toBe(false);
    expect(unknownPeers.mayCome(nodeId(18))).toBe(true);
    unknownPeers.end(nodeId(11));
    expect(unknownPeers.mayCome(nodeId(19))).toBe(true);
    unknownPeers.stop();
    expect(stopped).toHaveLength(8);
  });

  test('is disconnected after a few seconds, unless it is the leader of the metadata partition', async () => {
    const { unknownPeers, clock, simulation, stopped } = unknownPeersOf(() => ({
      id: GUIDE,
      leader: nodeId(11),
    }));
    const work = async (): Promise<void> => {
      for (const id of [11, 12]) unknownPeers.welcome(nodeId(id));
      await sleep(clock, 30_000);
      expect(stopped).toEqual([12]);
      unknownPeers.stop();
    };
    await simulation.run(work());
  });

  test('may send a recovery query, but no other request, while the metadata has no leader', () => {
    const { ForwardRequest } = flotilla.peer.v1;
    const mayAsk = (body: Uint8Array, leader?: NodeId): boolean =>
      unknownPeersOf(() => ({ id: GUIDE, leader })).unknownPeers.mayBring({
        kind: 'request',
        id: 1,
        body,
        payloads: [],
      });
    const query = ForwardRequest.encode({ timeoutMs: 1, recovery: '{}' }).finish();
    const other = ForwardRequest.encode({ disk: {} }).finish();
    expect(mayAsk(query)).toBe(true);
    // A query after another request replaces it, so that request is never executed.
    expect(ForwardRequest.decode(Buffer.concat([other, query])).disk ?? null).toBeNull();
    expect(mayAsk(query, nodeId(1))).toBe(false);
    for (const body of [other, Buffer.concat([query, other]), Uint8Array.of(255)])
      expect(mayAsk(body)).toBe(false);
  });

  test('may send only AppendEntries, InstallSnapshot and RequestVote requests, and only for the metadata partition', () => {
    const { unknownPeers } = unknownPeersOf(() => ({ id: GUIDE, leader: undefined }));
    const say = (kind: Message['kind'], id = GUIDE): boolean =>
      unknownPeers.mayBring({ kind: 'raft', id, message: { kind } as Message });
    for (const kind of ['append-entries', 'install-snapshot', 'request-vote'] as const) {
      expect(say(kind)).toBe(true);
      expect(say(kind, OTHER)).toBe(false);
    }
    for (const kind of [
      'append-entries-response',
      'request-vote-response',
      'timeout-now',
    ] as const) {
      expect(say(kind)).toBe(false);
    }
    const others: PeerItem[] = [
      { kind: 'leadership', rows: [] },
      { kind: 'request', id: 1, body: new Uint8Array(), payloads: [] },
      { kind: 'beat-answer', sequence: 1, refused: [] },
    ];
    for (const item of others) expect(unknownPeers.mayBring(item)).toBe(false);
    const beats = encodeIdleHeartbeat({ id: GUIDE, term: term(1), commitIndex: ORIGIN });
    expect(unknownPeers.mayBring({ kind: 'beats', sequence: 1, beats })).toBe(true);
  });
});

test('a peer that is not a cluster member is rejected by the metadata leader, and cannot help another broker win an election', async () => {
  const { simulation, clock } = simulatedWorld();
  const work = async (): Promise<void> => {
    const lonely = await startHost(simulation, 1, {}, GUIDE);
    const leading = await startHost(simulation, 2, {}, GUIDE);
    const outsider = await startHost(simulation, 9, {}, GUIDE);
    await lonely.addReplica(specOf('metadata', 0, [1, 3, 4]));
    await leading.addReplica(specOf('metadata', 0, [2]));
    await outsider.addReplica(specOf('metadata', 0, [1, 9]));
    introduce(outsider, [1, 2]);
    await sleep(clock, 8000);
    expect(outsider.peers.isConnected(nodeId(1))).toBe(true);
    expect(outsider.peers.isConnected(nodeId(2))).toBe(false);
    expect(outsider.peers.refusal).toBe('broker 9 is not a member of this cluster');
    const [key] = [...lonely.allReplicas()].map((replica) => replica.key);
    expect(lonely.replica(key!)!.isLeader).toBe(false);
    expect(leading.replica(key!)!.isLeader).toBe(true);
    for (const host of [lonely, leading, outsider]) await host.stop();
  };
  await simulation.run(work());
});
