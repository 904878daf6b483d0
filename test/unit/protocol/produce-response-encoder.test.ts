// Tests that the hand-written encoder for produce responses writes the same bytes as the generated
// Protobuf code.
import { expect, test } from 'vitest';
import { encodeResponse } from '../../../src/protocol/client-frame.ts';
import { encodeProduceReceipt } from '../../../src/protocol/produce-response-encoder.ts';

const NUMBERS = [0, 1, 127, 128, 300, 2 ** 31, 2 ** 32 + 5, Number.MAX_SAFE_INTEGER];

test('the hand-written produce response encoder matches the generated code', () => {
  for (const [at, number] of NUMBERS.entries()) {
    const other = NUMBERS[(at + 3) % NUMBERS.length]!;
    const produce = {
      baseOffset: number,
      lastOffset: other,
      leaderEpoch: at,
      logAppendTimeMs: at % 2 === 0 ? -1 : Math.min(other, 2 ** 52),
      logStartOffset: other,
      waitedFor: at % 3,
      trace: at === 2 ? { leader: 1, answeredMs: 2 } : null,
    };
    const [bytes] = encodeProduceReceipt(at + 1, produce);
    const [expected] = encodeResponse(at + 1, { produce });
    expect([...bytes!]).toEqual([...expected!]);
  }
});
