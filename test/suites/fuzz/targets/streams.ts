/**
 * Fuzz targets for the durable streams feature. They cover the parsers for stored records,
 * checkpoints, client input, and writes forwarded by another broker.
 */
import { MalformedBytes } from '../../../../src/base/byte-reader.ts';
import {
  checkName,
  joinData,
  resolvePosition,
  storedData,
} from '../../../../src/features/streams/client-input-validation.ts';
import { decodeStreamRecord, NO_DATA } from '../../../../src/record/stream-record.ts';
import {
  decodeRow,
  encodeRow,
  isEncodedRow,
  nextRow,
} from '../../../../src/features/streams/stream-state-transitions.ts';
import { parseStoredProducer } from '../../../../src/features/streams/producer-table.ts';
import { charsetOf, incompleteBytes } from '../../../../src/features/streams/text.ts';
import { StreamError } from '../../../../src/features/streams/durable-streams-interface.ts';
import { parseCheckpoint } from '../../../../src/features/streams/checkpoint-writer.ts';
import { streamWrite } from '../../../../src/features/streams/write-forwarding.ts';
import { uuid } from '../../../../src/model/ids.ts';
import { guarded } from '../../../../src/protocol/client-frame.ts';
import { flotilla } from '../../../../src/protocol/generated/peer.js';
import { Finding } from '../finding.ts';
import { requireSame } from '../oracle.ts';
import { seedOf } from '../seed.ts';
import { accepted, refused, type Target } from '../target.ts';

const { ForwardRequest } = flotilla.peer.v1;
const ROW = '1000\n1003\n0\n3\n4\n3\n2\n3\n\n60\n\ntext/plain\ns\np\n2\n0';
const JSON_TYPE = 'application/json';

const bytesOf = (text: string): Uint8Array => new TextEncoder().encode(text);
const textOf = (bytes: Uint8Array): string => new TextDecoder().decode(bytes);
const textSeeds = (...texts: string[]) => texts.map((text) => seedOf(bytesOf(text)));

const streamRecord: Target = {
  name: 'stream-record',
  what: 'decodeStreamRecord; the row after any accepted record survives a checkpoint',
  refusals: [],
  weight: 10,
  seeds: () =>
    textSeeds(
      '{"op":"create","id":"x-1","contentType":"text/plain","ttlSeconds":60,"expiresAtMs":-5}',
      '{"op":"append","close":true,"producer":{"id":"q","epoch":1,"seq":0},"streamSeq":"\\u00e9"}',
      '{"op":"append","previousSpan":[3,4],"previousSkip":3}',
    ),
  run: (input) => {
    const [key, headers] = [bytesOf('a'), [{ key: 'stream', value: input }]];
    const record = decodeStreamRecord({ offset: 9, timestampMs: 2000, key, value: key, headers });
    if (record === undefined) return refused('skipped');
    const row = nextRow(decodeRow(ROW), record);
    if (row !== undefined) {
      const stored = textOf(bytesOf(encodeRow(row)));
      if (!isEncodedRow(stored)) throw new Finding('exception', 'a checkpoint rejects the row');
      requireSame(JSON.stringify(row), JSON.stringify(decodeRow(stored)), 'a row');
    }
    return accepted(Object.keys(record.change).join());
  },
};

const streamCheckpoint: Target = {
  name: 'stream-checkpoint',
  what: 'parseCheckpoint, parseStoredProducer, isEncodedRow and decodeRow',
  refusals: [],
  weight: 10,
  seeds: () => textSeeds('1 12345 67', ROW, '/producer/5/editor\n0 7'),
  run: (input) => {
    const text = textOf(input);
    if (parseCheckpoint(text) !== undefined) return accepted('checkpoint');
    const [key = '', value = ''] = text.split('\n');
    if (parseStoredProducer(key, value) !== undefined) return accepted('producer');
    if (!isEncodedRow(text)) return refused('neither');
    const row = decodeRow(text);
    requireSame(row, decodeRow(encodeRow(row)), 'a row');
    return accepted(`${row.producers.length} producers`);
  },
};

const streamInput: Target = {
  name: 'stream-input',
  what: 'checkName, resolvePosition, and storedData with joinData, chosen by the first byte',
  refusals: [StreamError],
  weight: 10,
  seeds: () =>
    textSeeds('0chat/42', '10000000000001000_0000000000000040', '2 [1,["]"],{"a":2}] ', '2"a"'),
  run: (input) => {
    const [kind, rest] = [(input[0] ?? 0) % 3, input.subarray(1)];
    if (kind === 0) return accepted(`name ${checkName(textOf(rest)).length >> 6}`);
    if (kind === 1) return accepted(`position ${resolvePosition(decodeRow(ROW), textOf(rest))}`);
    const data = storedData(JSON_TYPE, rest);
    if (data.length === 0) return accepted('no messages');
    const messages = JSON.parse(textOf(joinData(JSON_TYPE, [data, data]))) as unknown[];
    const sent: unknown = JSON.parse(textOf(rest));
    requireSame(messages.length, 2 * (Array.isArray(sent) ? sent.length : 1), 'the message count');
    return accepted(`${Math.min(messages.length, 10)} messages`);
  },
};

const streamText: Target = {
  name: 'stream-text',
  what: 'charsetOf; text decodes the same if it is cut before its incomplete character',
  refusals: [],
  weight: 5,
  seeds: () => textSeeds('text/plain; charset="Latin1"', 'é€😀'),
  run: (input) => {
    const decode = (bytes: Uint8Array) => Buffer.from(bytes).toString();
    const half = input.subarray(0, input.length >> 1);
    const cut = half.length - incompleteBytes(half);
    const text = decode(input.subarray(0, cut)) + decode(input.subarray(cut));
    requireSame(text, decode(input), 'the text');
    return accepted(`${half.length - cut} ${charsetOf(text) === 'utf-8'}`);
  },
};

const forwardedStreamWrite: Target = {
  name: 'stream-write',
  what: 'the decoder of a write that another broker forwards',
  refusals: [MalformedBytes],
  weight: 10,
  seeds: () => {
    const command = {
      name: 'a',
      change: { op: 'append' },
      data: NO_DATA,
      ifPosition: '1',
    } as const;
    const topicId = uuid('AAAAAAAAAAAAAAAAAAAABA');
    const wire = streamWrite.asked.toWire({ topicId, partition: 1, leaderEpoch: 2, command });
    return [seedOf(ForwardRequest.encode(wire).finish())];
  },
  run: (input) => {
    const request = streamWrite.asked.fromWire(guarded('It', () => ForwardRequest.decode(input)));
    return request === undefined ? refused('another request') : accepted(request.command.change.op);
  },
};

export const STREAM_TARGETS = [
  streamRecord,
  streamCheckpoint,
  streamInput,
  streamText,
  forwardedStreamWrite,
];
