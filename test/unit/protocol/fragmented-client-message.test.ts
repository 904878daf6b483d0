// Goal: a fragmented message decodes like the whole one, wherever it is split. Method: every split
// of a frame into two, and random splits into several, compared with the whole.
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { encodeRequest } from '../../../src/protocol/client-frame.ts';
import {
  messageInPieces,
  wholeMessage,
  type ClientMessage,
} from '../../../src/protocol/fragmented-client-message.ts';
import { flotilla } from '../../../src/protocol/generated/flotilla.js';

const records = Uint8Array.from({ length: 60 }, (_, i) => i);
const produce = { topic: 'demo', partition: 3, acks: 1, timeoutMs: 30_000, records };
const FRAME = Uint8Array.from(Buffer.concat(encodeRequest(70_000, { produce })));
const HEAD_BYTES = FRAME.length - records.length;

/**
 * Returns the message's size, decoded envelope and decoded content. If a part cannot be decoded,
 * the error's name is returned for that part.
 */
function reading(message: ClientMessage): unknown {
  const read = (part: () => object): unknown => {
    try {
      return JSON.stringify(part());
    } catch (error) {
      return (error as Error).name;
    }
  };
  return [message.size, read(() => message.envelope()), read(() => message.decode())];
}

describe('a fragmented message', () => {
  it('is decoded without copying its record data if a fragment starts exactly where that data begins', () => {
    const head = FRAME.subarray(0, HEAD_BYTES);
    const message = messageInPieces([head, records]);
    expect(message.envelope()).toEqual({ kind: 'produce', correlationId: 70_000 });
    expect(message.decode().produce!.records).toBe(records);
    expect(reading(message)).toEqual(reading(wholeMessage(FRAME)));
  });

  it('that arrives in two fragments decodes to the same result regardless of where it was split', () => {
    const whole = reading(wholeMessage(FRAME));
    for (let at = 0; at <= FRAME.length; at += 1) {
      expect(reading(messageInPieces([FRAME.subarray(0, at), FRAME.subarray(at)]))).toEqual(whole);
    }
  });

  it('decodes the same as the unfragmented message, however many fragments it has', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat({ max: FRAME.length })), (cuts) => {
        const at = [0, ...cuts.toSorted((a, b) => a - b), FRAME.length];
        const pieces = at.slice(1).map((end, i) => FRAME.subarray(at[i], end));
        expect(reading(messageInPieces(pieces))).toEqual(reading(wholeMessage(FRAME)));
      }),
    );
    expect(reading(messageInPieces([]))).toEqual(reading(wholeMessage(new Uint8Array())));
  });

  it('gives the same decoding result as an unfragmented one when a byte before the records is corrupted', () => {
    for (let at = 0; at < HEAD_BYTES; at += 1) {
      for (const value of [0, 1, 2, 5, 0x2a, 0x7a, 0x7f, 0x80, 0xff, FRAME[at]! + 1]) {
        const changed = FRAME.slice();
        changed[at] = value;
        const pieces = [changed.subarray(0, HEAD_BYTES), changed.subarray(HEAD_BYTES)];
        expect(reading(messageInPieces(pieces))).toEqual(reading(wholeMessage(changed)));
      }
    }
  });

  it('is decoded even if the correlation id comes after the request body', () => {
    const { ClientFrame } = flotilla.v1;
    const reordered = Uint8Array.from(
      Buffer.concat([
        ClientFrame.encode({ produce }).finish(),
        ClientFrame.encode({ correlationId: 5 }).finish(),
      ]),
    );
    const pieces = [reordered.subarray(0, 20), reordered.subarray(20)];
    expect(messageInPieces(pieces).envelope()).toEqual({ kind: 'produce', correlationId: 5 });
  });
});
