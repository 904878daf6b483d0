/** Fuzzes the share group decoders for client requests, peer messages, logs and snapshots. */
import { MalformedBytes } from '../../../../src/base/byte-reader.ts';
import { GroupImage } from '../../../../src/features/groups/state/group-image.ts';
import { GroupLogTooNew } from '../../../../src/features/groups/state/records.ts';
import { shareRecord } from '../../../../src/features/groups/state/share/records.ts';
import { uuid } from '../../../../src/model/ids.ts';
import {
  decodeAnswer,
  decodeCall,
  encodeAnswer,
  encodeCall,
  type CoordinatorAnswer,
  type CoordinatorCall,
} from '../../../../src/features/groups/state/share/coordinator-rpc-codec.ts';
import {
  decodeDelivery,
  encodeDelivery,
} from '../../../../src/features/groups/state/share/persisted-delivery-state.ts';
import type { Target } from '../target.ts';
import { kindOf, roundTrip, withMarks } from './round-trip.ts';

const topicId = uuid('AAAAAAAAAAAAAAAAAAAAAQ');
const PLACE = { topic: 'jobs', topicId, partition: 1 };
const MEMBER = { groupId: 'queue', memberId: 'one' };
const CLIENT = { clientId: 'app', clientHost: '/10.0.0.1', rackId: 'a' };
const RANGE = { firstOffset: 3, lastOffset: 4 };
const SHARES = [{ topic: 'jobs', topicId, partitions: [0, 1] }];
const FAILED = { ...PLACE, error: { name: 'INVALID_RECORD_STATE', message: 'no' } } as const;
const STATE = encodeDelivery({
  nextOffset: 9,
  paged: { count: 1, startOffset: 2 },
  unfinished: [{ ...RANGE, attempts: 2, silence: 'lock', reason: 'busy', isArchiving: true }],
});

const pages = [
  { id: 1, state: STATE },
  { id: 2, state: undefined },
];

const CALLS: readonly CoordinatorCall[] = [
  { kind: 'heartbeat', ...MEMBER, ...CLIENT, memberEpoch: 0, topics: ['jobs'], takesAll: true },
  { kind: 'describe', groupId: 'queue' },
  { kind: 'offsets', groupId: 'queue', withRecords: true },
  { kind: 'set-offsets', groupId: 'queue', partitions: [{ ...PLACE, offset: 7 }] },
  { kind: 'delete-offsets', groupId: 'queue', topics: ['jobs'] },
  {
    kind: 'fetch',
    ...MEMBER,
    topics: ['jobs'],
    recordsMax: 9,
    bytesMax: 99,
    waitMsMax: 9,
    lockMs: 9,
    firstLostFetch: 2,
  },
  { kind: 'fetch', ...MEMBER, partitions: [PLACE], recordsMax: 9, bytesMax: 99, waitMsMax: 9 },
  {
    kind: 'acknowledge',
    ...MEMBER,
    partitions: [
      {
        ...PLACE,
        acknowledgements: [{ ...RANGE, types: ['accept', 'release'], afterMs: 5, reason: 'busy' }],
      },
    ],
  },
  { kind: 'release', ...MEMBER },
  { kind: 'redeliver', groupId: 'queue', topic: 'jobs', partition: 0, offsets: [3, 7] },
  { kind: 'open', ...PLACE },
  { kind: 'write', writes: [{ ...PLACE, token: 't', version: 2, state: STATE, pages }] },
];

const ANSWERS: readonly CoordinatorAnswer[] = [
  { kind: 'heartbeat', memberEpoch: 2, heartbeatIntervalMs: 5000, assignment: SHARES },
  {
    kind: 'describe',
    state: 'Stable',
    groupEpoch: 2,
    members: [{ ...CLIENT, memberId: 'one', memberEpoch: 2, topics: ['jobs'], assignment: SHARES }],
  },
  {
    kind: 'offsets',
    partitions: [
      {
        ...PLACE,
        startOffset: 3,
        nextOffset: 9,
        unfinished: 2,
        lag: 4,
        obstacle: 'full',
        records: [
          { ...RANGE, state: 'acquired', attempts: 2, memberId: 'one', leftMs: 5, reason: 'busy' },
        ],
      },
    ],
  },
  { kind: 'set-offsets', partitions: [FAILED] },
  { kind: 'delete-offsets', topics: [FAILED] },
  {
    kind: 'fetch',
    lockMs: 9,
    partitions: [{ ...PLACE, batches: [STATE], acquired: [{ ...RANGE, attempt: 1 }] }],
  },
  { kind: 'acknowledge', lockMs: 9, partitions: [PLACE, FAILED] },
  { kind: 'release' },
  { kind: 'redeliver' },
  { kind: 'open', token: 't', state: STATE, begins: 'start', pages },
  { kind: 'write', isTaken: [true, false], isFull: true },
];

export const shareRequest: Target = {
  name: 'share-request',
  what: 'decodeCall, including decodeShareRequest, with a round trip',
  refusals: [MalformedBytes],
  weight: 40,
  seeds: () => CALLS.map(encodeCall).map(withMarks),
  run: roundTrip({ decode: decodeCall, encode: encodeCall, kindOf }),
};

export const shareResponse: Target = {
  name: 'share-response',
  what: 'decodeAnswer, including decodeShareResponse, with a round trip',
  refusals: [MalformedBytes],
  weight: 30,
  seeds: () => ANSWERS.map(encodeAnswer).map(withMarks),
  run: roundTrip({ decode: decodeAnswer, encode: encodeAnswer, kindOf }),
};

export const shareState: Target = {
  name: 'share-state',
  what: 'decodeDelivery, with a round trip',
  refusals: [MalformedBytes],
  weight: 20,
  seeds: () => [withMarks(STATE)],
  run: roundTrip({ decode: decodeDelivery, encode: encodeDelivery }),
};

export const shareSnapshot: Target = {
  name: 'share-snapshot',
  what: 'GroupImage.fromSnapshot with the records of a share group; the image survives a snapshot round trip',
  refusals: [MalformedBytes, GroupLogTooNew],
  weight: 30,
  seeds: () => {
    const image = new GroupImage();
    const groupId = 'queue';
    const records = [
      shareRecord({ kind: 'group', groupId, name: '' }, { epoch: 2 }),
      shareRecord(
        { kind: 'member', groupId, name: 'one' },
        { ...CLIENT, topics: ['jobs'], fromBeginning: true, takesAll: true },
      ),
      shareRecord(
        { kind: 'topic', groupId, name: topicId },
        { name: 'jobs', partitionCount: 2, oldPartitions: 1, fromBeginning: true },
      ),
      shareRecord(
        { kind: 'partition', groupId, name: `${topicId}:1` },
        { token: 't', version: 2, state: STATE },
      ),
      shareRecord({ kind: 'page', groupId, name: `${topicId}:1/0` }, { state: STATE }),
    ];
    for (const { key, value } of records) image.replay(key, value);
    return [withMarks(image.snapshot())];
  },
  run: roundTrip({
    decode: (bytes) => GroupImage.fromSnapshot(bytes).snapshot(),
    encode: (bytes) => bytes,
  }),
};
