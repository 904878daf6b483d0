// Goal: whole frames are encoded and decoded correctly. This covers each kind of header, malformed
// input, and requests captured from librdkafka.
// Method: handwritten bytes, and round trips through Flotilla's own encoder and decoder.
import * as fc from 'fast-check';
import { describe, expect, expectTypeOf, it } from 'vitest';
import type { Uuid } from '../../../../src/model/ids.ts';
import { MalformedBytes } from '../../../../src/base/byte-reader.ts';
import {
  decodeRequest,
  decodeResponse,
  encodeRequest,
  encodeResponse,
  type KafkaRequest,
} from '../../../../src/protocol/kafka/frames.ts';
import {
  API_NAMES,
  type RequestBody,
  type ResponseDraft,
} from '../../../../src/protocol/kafka/api-registry.ts';
import { goldenBytes } from '../../../support/golden-bytes.ts';
import { LAYOUTS, sampleValue } from './messages.ts';

function hex(text: string): Uint8Array {
  return Uint8Array.from(Buffer.from(text.replaceAll(' ', ''), 'hex'));
}

function join(chunks: readonly Uint8Array[]): Uint8Array {
  return Uint8Array.from(Buffer.concat(chunks));
}

describe('an outgoing frame', () => {
  it('begins with the total size of its chunks', () => {
    const records = new Uint8Array(5000).fill(1);
    const chunks = encodeRequest(
      { name: 'Produce', version: 9, correlationId: 1, clientId: null },
      {
        transactionalId: null,
        acks: 1,
        timeoutMs: 5,
        topicData: [{ name: 't', partitionData: [{ index: 0, records }] }],
      },
    );
    const frame = join(chunks);
    expect(new DataView(frame.buffer).getInt32(0)).toBe(frame.length - 4);
    expect(decodeRequest(frame.subarray(4))).toMatchObject({
      clientId: null,
      body: { topicData: [{ name: 't', partitionData: [{ index: 0, records }] }] },
    });
  });

  it('includes records without copying them, even from several chunks', () => {
    const pieces = [new Uint8Array(2000), new Uint8Array(3000)];
    const response = {
      responses: [
        {
          topic: 't',
          partitions: [
            {
              partitionIndex: 0,
              errorCode: 0,
              highWatermark: 9,
              abortedTransactions: null,
              records: pieces,
            },
          ],
        },
      ],
    };
    const call = { name: 'Fetch', version: 11, correlationId: 1 } as const;
    const chunks = encodeResponse(call, response);
    expect(chunks).toHaveLength(3);
    expect(chunks[1]).toBe(pieces[0]);
    expect(chunks[2]).toBe(pieces[1]);
    const { body } = decodeResponse('Fetch', 11, join(chunks).subarray(4));
    expect(body.responses[0]!.partitions[0]!.records).toHaveLength(5000);
  });

  it('has tagged fields in its header only if its API version is flexible', () => {
    const sizes = [3, 4].map((version) =>
      join(encodeResponse({ name: 'Heartbeat', version, correlationId: 1 }, { errorCode: 0 })),
    );
    // Version 3 takes 14 bytes: size (4), correlation id (4), throttle time (4) and error code (2).
    // Version 4 adds an empty list of tagged fields to both the header and the body, at one byte
    // each.
    expect(sizes.map(({ length }) => length)).toEqual([14, 16]);
  });
});

describe('ApiVersions', () => {
  it('is answered with response header version 0 in every API version (KIP-511)', () => {
    for (const version of [0, 3, 4]) {
      const call = { name: 'ApiVersions', version, correlationId: 7 } as const;
      const frame = join(encodeResponse(call, { errorCode: 35, apiKeys: [] }));
      expect(frame.subarray(4, 10)).toEqual(hex('00 00 00 07 00 23'));
      const { correlationId, body } = decodeResponse('ApiVersions', version, frame.subarray(4));
      expect(correlationId).toBe(7);
      expect(body).toMatchObject({ errorCode: 35, finalizedFeaturesEpoch: -1 });
    }
  });

  it('requests with an unknown version are still decoded up to the API key, version and correlation id', () => {
    expect(decodeRequest(hex('0012 0063 00000007 ffff 00'))).toEqual({
      kind: 'unknown',
      key: 18,
      version: 99,
      correlationId: 7,
    });
  });
});

describe('an incoming frame', () => {
  it('is classified as unknown if its API key is unknown or its version is too old or too new', () => {
    const keys = [-1, 4, 38, 999].map((key) => [key, 0] as const);
    for (const [key, version] of [...keys, [0, 2], [0, 14], [1, 3], [11, 10], [3, -1]] as const) {
      const frame = new Uint8Array(10);
      new DataView(frame.buffer).setInt16(0, key);
      new DataView(frame.buffer).setInt16(2, version);
      expect(decodeRequest(frame)).toMatchObject({ kind: 'unknown', key, version });
    }
  });

  it('may have unknown tagged fields in the header and in the body', () => {
    const header = '000c 0004 00000001 0001 63 02 07 01 aa 89 01 02 bb cc';
    const body = '02 67 00000005 02 6d 00 01 05 03 010203';
    expect(decodeRequest(hex(`${header} ${body}`))).toMatchObject({
      name: 'Heartbeat',
      clientId: 'c',
      body: { groupId: 'g', generationId: 5, memberId: 'm', groupInstanceId: null },
    });
  });

  it('is rejected if its tagged fields are out of order, duplicated or of the wrong size', () => {
    const request = '0012 0003 00000001 ffff';
    const names = '02 61 02 62';
    expect(() => decodeRequest(hex(`${request} 02 07 00 05 00 ${names} 00`))).toThrow('ascending');
    expect(() => decodeRequest(hex(`${request} 02 07 00 07 00 ${names} 00`))).toThrow('ascending');
    expect(() => decodeRequest(hex(`${request} 01 07 40 ${names} 00`))).toThrow(MalformedBytes);
    // In this response, the tagged field for the finalized features epoch declares a size of 7
    // bytes, but its value takes 8.
    const response = '00000001 0000 01 00000000 01 01 07 0000000000000005';
    expect(() => decodeResponse('ApiVersions', 3, hex(response))).toThrow('wrong size');
  });

  it('of random bytes is decoded as a request, classified as unknown, or rejected with MalformedBytes', async () => {
    const head = fc.tuple(fc.integer({ min: -1, max: 80 }), fc.integer({ min: -1, max: 19 }));
    await fc.assert(
      fc.property(head, fc.uint8Array({ maxLength: 200 }), ([key, version], rest) => {
        const frame = new Uint8Array([...hex('00000000 00000007'), ...rest]);
        new DataView(frame.buffer).setInt16(0, key);
        new DataView(frame.buffer).setInt16(2, version);
        try {
          expect(['request', 'unknown']).toContain(decodeRequest(frame).kind);
        } catch (error) {
          expect(error).toBeInstanceOf(MalformedBytes);
        }
      }),
      { numRuns: 5_000 },
    );
  });
});

describe('extra bytes after the end of a request', () => {
  it.each(API_NAMES)('are ignored in every version of every API (here %s)', (name) => {
    for (const layout of LAYOUTS.filter(
      (one) => one.name === name && one.direction === 'request',
    )) {
      const { version } = layout;
      const call = { name, version, correlationId: 1, clientId: 'c' };
      const frame = join(encodeRequest(call, sampleValue(layout) as never)).subarray(4);
      const longer = Uint8Array.of(...frame, 0, 1, 0xff);
      expect(decodeRequest(longer)).toEqual(decodeRequest(frame));
    }
  });

  it('can be cut off without an error, but cutting into the request itself throws MalformedBytes', () => {
    const frame = goldenBytes('kafka/librdkafka-metadata-13-all-topics');
    const [extra, tags] = [3, 1];
    expect(decodeRequest(frame.subarray(0, -extra)).kind).toBe('request');
    expect(() => decodeRequest(frame.subarray(0, -extra - tags))).toThrow(MalformedBytes);
  });
});

describe('the decoder reads requests captured from librdkafka', () => {
  it('ApiVersions version 3', () => {
    expect(decodeRequest(goldenBytes('kafka/librdkafka-api-versions-3'))).toEqual({
      kind: 'request',
      name: 'ApiVersions',
      version: 3,
      correlationId: 1,
      clientId: 'rdkafka',
      body: { clientSoftwareName: 'librdkafka', clientSoftwareVersion: '2.0.2' },
    });
  });

  it('Metadata version 4', () => {
    expect(decodeRequest(goldenBytes('kafka/librdkafka-metadata-4'))).toMatchObject({
      name: 'Metadata',
      version: 4,
      body: { topics: [{ name: 'orders' }], allowAutoTopicCreation: false },
    });
  });

  it('such as a Metadata v13 request for all topics that is three bytes too long', () => {
    expect(decodeRequest(goldenBytes('kafka/librdkafka-metadata-13-all-topics'))).toMatchObject({
      kind: 'request',
      name: 'Metadata',
      version: 13,
      correlationId: 3,
      // librdkafka sends true for `allowAutoTopicCreation`, but it is decoded as false. The reason
      // is that librdkafka writes four zero bytes for the null topic list instead of one. The
      // decoder then reads the first extra byte as `allowAutoTopicCreation`.
      body: { topics: null, allowAutoTopicCreation: false },
    });
  });

  it('Produce version 7', () => {
    const records = goldenBytes('one-record');
    expect(decodeRequest(goldenBytes('kafka/librdkafka-produce-7'))).toMatchObject({
      name: 'Produce',
      version: 7,
      body: {
        transactionalId: null,
        acks: -1,
        timeoutMs: 30_000,
        topicData: [{ name: 'orders', partitionData: [{ index: 5, records }] }],
      },
    });
  });

  it('Fetch version 11', () => {
    const partition = {
      partition: 5,
      currentLeaderEpoch: -1,
      fetchOffset: 42,
      logStartOffset: -1,
      partitionMaxBytes: 1_048_576,
    };
    expect(decodeRequest(goldenBytes('kafka/librdkafka-fetch-11'))).toMatchObject({
      name: 'Fetch',
      version: 11,
      body: {
        replicaId: -1,
        maxWaitMs: 500,
        minBytes: 1,
        maxBytes: 52_428_800,
        isolationLevel: 1,
        sessionId: 0,
        sessionEpoch: -1,
        topics: [{ topic: 'orders', partitions: [partition] }],
        forgottenTopicsData: [],
        rackId: '',
      },
    });
  });

  it('JoinGroup version 5', () => {
    const subscription = hex('0001 00000001 0006 6f7264657273 00000000 00000000');
    expect(decodeRequest(goldenBytes('kafka/librdkafka-join-group-5'))).toMatchObject({
      name: 'JoinGroup',
      version: 5,
      body: {
        groupId: 'billing',
        sessionTimeoutMs: 45_000,
        rebalanceTimeoutMs: 300_000,
        memberId: '',
        groupInstanceId: null,
        protocolType: 'consumer',
        protocols: [
          { name: 'range', metadata: subscription },
          { name: 'roundrobin', metadata: subscription },
        ],
      },
    });
  });
});

describe('the TypeScript types', () => {
  it('of a decoded request include the fields of all versions of that API', () => {
    type Topics = RequestBody<'Metadata'>['topics'];
    expectTypeOf<Topics>().toEqualTypeOf<
      readonly { readonly topicId: Uuid; readonly name: string | null }[] | null
    >();
    expectTypeOf<RequestBody<'Heartbeat'>>().toEqualTypeOf<{
      readonly groupId: string;
      readonly generationId: number;
      readonly memberId: string;
      readonly groupInstanceId: string | null;
    }>();
  });

  it('make a field optional for the encoder only if it has a default or is absent from some versions', () => {
    expectTypeOf<ResponseDraft<'Heartbeat'>>().toEqualTypeOf<{
      readonly errorCode: number;
      readonly throttleTimeMs?: number | undefined;
    }>();
    expectTypeOf<
      NonNullable<ResponseDraft<'ListOffsets'>['topics'][number]>['partitions'][number]
    >().toHaveProperty('errorCode');
    // @ts-expect-error what happened must be said
    const silent: ResponseDraft<'Heartbeat'> = {};
    expect(silent).toEqual({});
  });

  it("narrow the type of a request's body based on the request's API name", () => {
    const read = (request: KafkaRequest): number =>
      request.name === 'Produce' ? request.body.acks : request.correlationId;
    const request = decodeRequest(goldenBytes('kafka/librdkafka-produce-7'));
    expect(request.kind === 'request' && read(request)).toBe(-1);
  });
});
