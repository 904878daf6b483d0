/**
 * Fuzzes the messages that a new broker exchanges with the seed brokers to create or join a
 * cluster. Anyone who can reach the peer port can send these messages.
 */
import { MalformedBytes } from '../../../../src/base/byte-reader.ts';
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
} from '../../../../src/broker/cluster-formation/messages.ts';
import { nodeId, uuid } from '../../../../src/model/ids.ts';
import { requireProportion, requireSame } from '../oracle.ts';
import { seedOf } from '../seed.ts';
import { accepted, type Target } from '../target.ts';

const ID = uuid('AAAAAAAAAAAAAAAAAAAABA');
const BROKER = { nodeId: nodeId(3), directoryId: ID, host: 'broker-3' };
const CLUSTER = { clusterId: ID, level: 7, brokers: [{ ...BROKER, port: 9090 }] };

export const formationRequest: Target = {
  name: 'formation-request',
  what: 'decodeRequest of cluster formation, with a round trip',
  refusals: [MalformedBytes],
  weight: 20,
  seeds: () =>
    [
      encodeRequest({ kind: 'status', seedHost: 'broker-1' }),
      encodeRequest({ kind: 'prepare', seedHost: 'broker-1' }),
      encodeRequest({
        kind: 'join',
        clusterId: ID,
        host: 'broker-3',
        broker: { ...BROKER, httpPort: 8080, peerPort: 9090, level: 7, rack: 'zone-a' },
      }),
    ].map((bytes) => seedOf(bytes)),
  run: (input) => {
    const request = decodeRequest(input);
    requireSame(request, decodeRequest(encodeRequest(request)), 'a formation request');
    return accepted(request.kind);
  },
};

export const formationResponse: Target = {
  name: 'formation-response',
  what: 'decodeResponse of cluster formation, with a round trip',
  refusals: [MalformedBytes],
  weight: 20,
  seeds: () =>
    [
      encodeResponse({ kind: 'empty', directoryId: ID, level: 7, firstSeed: 'a:1', objection: '' }),
      encodeResponse({ kind: 'member', ...CLUSTER }),
      encodeResponse({ kind: 'joined', nodeId: nodeId(4), ...CLUSTER }),
      encodeResponse({ kind: 'rejected', reason: 'another broker is joining' }),
    ].map((bytes) => seedOf(bytes)),
  run: (input) => {
    const response = decodeResponse(input);
    requireProportion(response, input);
    requireSame(response, decodeResponse(encodeResponse(response)), 'a formation response');
    return accepted(response.kind);
  },
};
