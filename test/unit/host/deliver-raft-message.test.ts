// Goal: if a partition moves off a broker and later back, the broker's new replica is never
// mistaken for its old one.
// Method: delivers the same Raft responses as if from the old replica and from the new one.
import { expect, test } from 'vitest';
import { deliver } from '../../../src/host/deliver-raft-message.ts';
import { nodeId, term } from '../../../src/model/ids.ts';
import type { Configuration, ReplicaId } from '../../../src/model/log-entry.ts';
import { ORIGIN } from '../../../src/model/log-position.ts';
import { generationOf, replicaOfGeneration } from '../../../src/model/replica-generation.ts';
import type { Replica } from '../../../src/partition/replica.ts';
import type { Message } from '../../../src/raft/messages.ts';
import { replicaIdOf, specOf } from '../../support/host-rig.ts';

const VOTE: Message = {
  kind: 'request-vote-response',
  isPreVote: false,
  term: term(3),
  voteGranted: true,
};
const ACKNOWLEDGED: Message = {
  kind: 'append-entries-response',
  term: term(3),
  readContext: 0,
  result: { kind: 'success', matchIndex: ORIGIN },
};
const REQUEST: Message = { kind: 'timeout-now', term: term(3) };

function taken(configuration: Configuration, message: Message, generation?: number): boolean {
  let steps = 0;
  const replica = { raft: { configuration }, step: () => (steps += 1) } as unknown as Replica;
  const { id } = specOf('a', 0);
  const item = { kind: 'raft', id, message, ...(generation === undefined ? {} : { generation }) };
  deliver(replica, nodeId(2), item as Parameters<typeof deliver>[2]);
  return steps === 1;
}

function successor(id: number, generation: number): ReplicaId {
  return { nodeId: nodeId(id), directoryId: replicaOfGeneration(generation) };
}

test('a Raft response is ignored if it comes from a different incarnation of the replica than the one in the Raft configuration', () => {
  const first: Configuration = { voters: [1, 2, 3].map(replicaIdOf), learners: [] };
  const second: Configuration = { voters: [replicaIdOf(1)], learners: [successor(2, 5)] };
  const leaving: Configuration = {
    voters: [replicaIdOf(1)],
    learners: [],
    oldVoters: first.voters,
  };
  for (const answer of [VOTE, ACKNOWLEDGED]) {
    expect(taken(first, answer)).toBe(true);
    expect(taken(first, answer, 5)).toBe(false);
    expect(taken(second, answer)).toBe(false);
    expect(taken(second, answer, 4)).toBe(false);
    expect(taken(second, answer, 5)).toBe(true);
    expect(taken(leaving, answer)).toBe(true);
    expect(taken(leaving, answer, 5)).toBe(false);
  }
  expect(taken(first, REQUEST, 5)).toBe(true);
});

test('generationOf returns the number that replicaOfGeneration encoded in a directory id, and 0 for an ordinary directory id', () => {
  for (const generation of [0, 1, 255, 65_536, 2 ** 32 - 1, 2 ** 32, 2 ** 48 - 1]) {
    expect(generationOf(replicaOfGeneration(generation))).toBe(generation);
  }
  expect(generationOf(replicaIdOf(7).directoryId)).toBe(0);
});
