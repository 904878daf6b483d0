// Goal: the hand-written code for flotilla.v1 frames agrees with the generated protobuf code.
// Method: the tests compare the two for various record sizes and request types.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MalformedBytes } from '../../../src/base/byte-reader.ts';
import {
  decodeClientFrame,
  decodeServerFrame,
  encodeFetchResponse,
  encodeRequest,
  readEnvelope,
  type Request,
} from '../../../src/protocol/client-frame.ts';
import { flotilla } from '../../../src/protocol/generated/flotilla.js';

const { ClientFrame, ServerFrame } = flotilla.v1;

describe('a frame with records', () => {
  it.each([0, 1, 100, 127, 128, 8191, 8192, 20_000, 300_000])(
    'is encoded exactly as the generated protobuf code would encode it, with %i bytes of records',
    (size) => {
      const records = new Uint8Array(size).fill(7);
      const produce = { topic: 'demo', partition: 3, acks: 1, timeoutMs: 30_000, records };
      const asked = Buffer.concat(encodeRequest(300, { produce }));
      expect(asked.equals(ClientFrame.encode({ correlationId: 300, produce }).finish())).toBe(true);

      const fetch = { highWatermark: 2 ** 45, logStartOffset: 3, leaderEpoch: 2 };
      const batches = [records.subarray(0, size / 2), records.subarray(size / 2)];
      const answered = Buffer.concat(encodeFetchResponse(300, fetch, batches));
      expect(decodeServerFrame(answered)).toMatchObject({ correlationId: 300, fetch });
      if (size === 0) return;
      const generated = ServerFrame.encode({ correlationId: 300, fetch: { ...fetch, records } });
      expect(answered.equals(generated.finish())).toBe(true);
    },
  );

  it('is encoded correctly after encoding the previous frame has failed', () => {
    const listOffsets = { topic: 'demo', partition: 3 };
    const before = encodeRequest(1, { listOffsets });
    const configs = { 'retention.ms': null as unknown as string };
    expect(() => encodeRequest(1, { createTopic: { name: 'demo', configs } })).toThrow(TypeError);
    expect(encodeRequest(1, { listOffsets })).toEqual(before);
  });

  it('is decoded without a copy', () => {
    const frame = Buffer.concat(encodeRequest(1, { produce: { records: new Uint8Array(10_000) } }));
    expect(decodeClientFrame(frame).produce!.records!.buffer).toBe(frame.buffer);
  });
});

describe("the envelope reader, which reads only a frame's request type and correlation id,", () => {
  const kinds: (keyof Request)[] = [
    ...(['hello', 'describeCluster', 'describeTopics', 'produce', 'fetch', 'listOffsets'] as const),
    ...(['createTopic', 'deleteTopic', 'addPartitions', 'describeTopicConfig'] as const),
    ...(['alterTopicConfig', 'describePartition', 'transferLeadership', 'clusterHealth'] as const),
  ];

  it.each(kinds)(
    'identifies each request type (here %s) in the same way as the full decoder',
    (kind) => {
      const [frame] = encodeRequest(70_000, { [kind]: {} });
      expect(readEnvelope(frame!)).toEqual({ kind, correlationId: 70_000 });
      expect(decodeClientFrame(frame!).request).toBe(kind);
    },
  );

  it('throws no error other than MalformedBytes when it is given random bytes', async () => {
    await fc.assert(
      fc.property(fc.uint8Array({ maxLength: 300 }), (bytes) => {
        for (const read of [readEnvelope, decodeClientFrame, decodeServerFrame]) {
          try {
            read(bytes);
          } catch (error) {
            if (!(error instanceof MalformedBytes)) throw error;
          }
        }
      }),
      { numRuns: 2000 },
    );
  });

  it('rejects a frame that is nested deeply enough to overflow the stack', () => {
    const groups = new Uint8Array(100_000).fill((20 << 3) | 3);
    expect(() => readEnvelope(groups)).toThrow(MalformedBytes);
    expect(() => decodeClientFrame(groups)).toThrow(MalformedBytes);
  });
});
