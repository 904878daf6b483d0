/**
 * Fuzzes the requests that a broker forwards for a client, and their responses
 * (cluster/remote-broker.ts).
 */
import { MalformedBytes } from '../../../../src/base/byte-reader.ts';
import {
  handleForwarded,
  RemoteBroker,
  type ForwardedOperations,
} from '../../../../src/cluster/remote-broker.ts';
import type { ReplicaState } from '../../../../src/api/broker-api.ts';
import type { PeerConnections } from '../../../../src/host/peers/peer-connections.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { nodeId, offset, term, uuid } from '../../../../src/model/ids.ts';
import { flotilla } from '../../../../src/protocol/generated/peer.js';
import { RECEIPT } from '../../../unit/gateway/broker.ts';
import { simpleBatch } from '../../../unit/record/samples.ts';
import { Finding } from '../finding.ts';
import { accepted, refused, type Target, type Verdict } from '../target.ts';
import { frameSeeds } from './gateway-frames.ts';

const { ForwardResponse } = flotilla.peer.v1;

const TP = { topic: 'orders', partition: 3 };
const TOPIC_ID = uuid('AAAAAAAAAAAAAAAAAAAABA');
const STATE: ReplicaState = {
  role: 'leader',
  term: term(7),
  votedFor: nodeId(1),
  leader: nodeId(1),
  logStartOffset: offset(2),
  logEnd: [9, 1],
  syncedEnd: [9, 1],
  commitIndex: [8, 0],
  highWatermark: offset(8),
  followers: [],
};

/** Accepts every request. */
const OPERATIONS: ForwardedOperations = {
  produce: async () => RECEIPT,
  fetch: async () => ({
    batches: [simpleBatch(1)],
    highWatermark: offset(9),
    logStartOffset: offset(1),
    leaderEpoch: term(2),
  }),
  entries: async () => [],
  listOffsets: async () => ({ offset: offset(4), timestampMs: 5, leaderEpoch: term(2) }),
  describeReplica: async () => STATE,
  changeMetadata: async (request) => request,
  transferLeadership: async () => undefined,
  group: async (_partition, request) => request,
  transaction: async (_partition, request) => request,
  share: async (call) => call,
  callEnded: async () => undefined,
  connectionClosed: () => undefined,
  importRecords: async () => undefined,
  deleteRecords: async (_tp, before) => before,
  question: async ({ logSizes }) => (logSizes == null ? {} : { logSizes }),
};

export const forwardRequest: Target = {
  name: 'forward-request',
  what: 'handleForwarded with operations that always succeed: every response can be decoded, and errors are named',
  refusals: [],
  weight: 60,
  seeds: () => frameSeeds('peer', 'flotilla.peer.v1', 'ForwardRequest', TOPIC_ID),
  run: async (input) => {
    const answer = await handleForwarded(OPERATIONS, { body: input, payloads: [simpleBatch(1)] });
    const { error, response } = ForwardResponse.decode(answer.body);
    if (!error) return accepted(String(response));
    if (error.name !== 'UNKNOWN_SERVER_ERROR') return refused(String(error.name));
    throw new Finding('exception', `the response was: ${error.message}`);
  },
};

/**
 * The calls that receive the fuzzed response. Each call decodes one type of response and rejects
 * the other types.
 */
const QUESTIONS: readonly ((remote: RemoteBroker) => Promise<unknown>)[] = [
  (remote) => remote.produce({ ...TP, acks: -1, records: simpleBatch(1), timeoutMs: 1 }),
  (remote) => remote.fetch({ ...TP, offset: offset(0), bytesMin: 0, bytesMax: 9, waitMsMax: 0 }),
  (remote) => remote.listOffsets({ ...TP, at: { kind: 'latest' } }),
  (remote) => remote.describeReplica(TP),
  (remote) => remote.changeMetadata(new Uint8Array()),
  (remote) => remote.transferLeadership(TP, nodeId(2)),
  (remote) => remote.group(0, new Uint8Array()),
  (remote) => remote.callEnded('1-1'),
  (remote) => remote.deleteRecords({ ...TP, topicId: TOPIC_ID }, offset(0)),
  (remote) => remote.question({ logSizes: 'orders' }),
];

export const forwardResponse: Target = {
  name: 'forward-response',
  what: 'every method of RemoteBroker: it either accepts the response or throws a typed error',
  refusals: [],
  weight: 60,
  seeds: () => frameSeeds('peer', 'flotilla.peer.v1', 'ForwardResponse'),
  run: async (input) => {
    const answer = { body: input, payloads: [simpleBatch(1)] };
    const peers = { forward: async () => answer } as unknown as PeerConnections;
    const remote = new RemoteBroker(peers, nodeId(2), 1000);
    const verdicts: Verdict[] = [];
    for (const ask of QUESTIONS) verdicts.push(await judged(ask(remote)));
    return verdicts.find(({ isAccepted }) => isAccepted) ?? verdicts[0]!;
  },
};

async function judged(asked: Promise<unknown>): Promise<Verdict> {
  try {
    const result = await asked;
    return accepted(result === undefined ? 'nothing' : Object.keys(result as object).join());
  } catch (error) {
    // An error is a valid response too.
    if (error instanceof BrokerError) return accepted(error.errorName);
    if (error instanceof MalformedBytes) return refused('malformed');
    throw error;
  }
}
