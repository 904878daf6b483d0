import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MalformedBytes } from '../../../../../../src/base/byte-reader.ts';
import {
  decodeGroupRequest,
  decodeGroupResponse,
  encodeGroupRequest,
  encodeGroupResponse,
} from '../../../../../../src/api/group/codec.ts';
import { GroupImage } from '../../../../../../src/features/groups/state/group-image.ts';
import {
  consumerRecord,
  decodeConsumerKey,
  decodeConsumerValue,
} from '../../../../../../src/features/groups/state/consumer-protocol/records.ts';
import { GroupLogTooNew } from '../../../../../../src/features/groups/state/records.ts';
import type { GroupResponse } from '../../../../../../src/api/group/requests.ts';
import { flotilla } from '../../../../../../src/protocol/generated/group.js';
import { Consumer, consumers, ModernRig } from './rig.ts';

const bytesOf = (hex: string) => Uint8Array.from(Buffer.from(hex, 'hex'));

/**
 * The keys and values of the records of a group that has both classic and KIP-848 members. They
 * were verified with Apache Kafka 4.4.0: its GroupCoordinatorRecordSerde decodes them and
 * re-encodes them to the same bytes.
 */
const RECORDS = [
  '0003000167 00000000000401000800089f6c29c48f79',
  '0006000167 0000000000040100080000018bcfe56800',
  '0005000167000a636c69656e742d696431 0000000007636c69656e740b2f3132372e302e302e31020274000000ea6000010027010000afc8020672616e676519000100000001000174ffffffff00000001000174000000000000',
  '0007000167000a636c69656e742d696431 0000020000000000000001000000000000000102000000000000',
  '0008000167000a636c69656e742d696431 00000000000400000001000200000000000000010000000000000001020000000001000502000000010100',
  '0005000167000161 00000269027207636c69656e740b2f3132372e302e302e3102027402740000ea6008756e69666f726d01904e0400002328',
  '0010000167000174 000002027400000000000000000000018bcfe5680000',
  '0007000167000161 0000020000000000000001000000000000000102000000010000',
  '0008000167000161 00000000000400000000000200000000000000010000000000000001020000000101000502000000040100',
].map((line) => {
  const [key, value] = line.split(' ').map(bytesOf);
  return { key: key!, value: value! };
});

test("the records of a KIP-848 group match Kafka's byte for byte", () => {
  const again = RECORDS.map(({ key, value }) => {
    const decoded = decodeConsumerKey(key);
    return consumerRecord(decoded, decodeConsumerValue(decoded.kind, value));
  });
  expect(again).toEqual(RECORDS);
  expect(decodeConsumerValue('profile', RECORDS[5]!.value)).toEqual({
    groupInstanceId: 'i',
    rackId: 'r',
    clientId: 'client',
    clientHost: '/127.0.0.1',
    topics: ['t'],
    regex: 't',
    assignor: 'uniform',
    rebalanceTimeoutMs: 60_000,
    sessionTimeoutMs: 9000,
  });
  expect(decodeConsumerValue('progress', RECORDS[4]!.value)).toEqual({
    epoch: 4,
    previousEpoch: 1,
    state: 'stable',
    revoking: new Map(),
    assigned: new Map([['AAAAAAAAAAEAAAAAAAAAAQ:0', 1]]),
  });
});

test('replaying a KIP-848 group record that is truncated or has a newer version throws an error and leaves the group state unchanged', async () => {
  const image = new GroupImage();
  await fc.assert(
    fc.property(fc.constantFrom(...RECORDS), fc.nat(), ({ key, value }, length) => {
      expect(() => image.replay(key, value.slice(0, length % value.length))).toThrow(
        MalformedBytes,
      );
      expect(() => image.replay(key, Uint8Array.of(0, 1, ...value.slice(2)))).toThrow(
        GroupLogTooNew,
      );
    }),
  );
  expect(image.groupIds.size).toBe(0);
});

test('a group snapshot preserves KIP-848 groups', () => {
  const rig = new ModernRig();
  const version = () => flotilla.group.v1.GroupSnapshot.decode(rig.image.snapshot()).version;
  consumers(rig, 2);
  const [described, snapshot, { sizeBytes }] = [rig.describe(), rig.image.snapshot(), rig.image];
  rig.image = GroupImage.fromSnapshot(snapshot);
  rig.failOver();
  expect([rig.describe(), rig.image.snapshot(), rig.image.sizeBytes, version()]).toEqual([
    described,
    snapshot,
    sizeBytes,
    3,
  ]);
});

test('KIP-848 requests and responses survive a round trip', () => {
  const rig = new ModernRig();
  const a = consumers(rig, 1)[0]!;
  const owned = a.assignment.map(({ topicId, partitions }) => ({ topicId, partitions }));
  const b = new Consumer(rig, 'b', {
    groupInstanceId: 'i',
    rackId: 'r',
    regex: 't',
    assignor: 'range',
    sessionTimeoutMs: 9000,
    waitMs: 0,
  });
  for (const { mayDescribe: _mayDescribe, ...request } of [
    a.delta(),
    a.full({ owned, regex: '' }),
    b.full(),
  ]) {
    expect(decodeGroupRequest(encodeGroupRequest(request))).toEqual(request);
  }
  const answers = [
    b.beat(),
    rig.ask(b.delta()),
    rig.ask({ kind: 'describe', groupIds: ['g'] }),
    rig.ask({ kind: 'list' }),
  ] as GroupResponse[];
  for (const answer of answers)
    expect(decodeGroupResponse(encodeGroupResponse(answer))).toEqual(answer);
});
