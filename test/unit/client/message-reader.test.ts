// Goal: MessageReader reassembles binary WebSocket messages, and passes all other bytes (such as
// pings) on to the `ws` library. This must work regardless of how the data is split into frames and
// socket reads.
// Method: random messages, frame sizes and read sizes, with fixed seeds.
import { describe, expect, it } from 'vitest';
import { MessageReader } from '../../../src/client/node/message-reader.ts';
import { SimRandom } from '../../../src/sim/sim-random.ts';

const ANSWER = 'HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\n\r\n';
const MESSAGE_BYTES_MAX = 1_000_000;
const [TEXT, BINARY, CLOSE, PING] = [0x81, 0x82, 0x88, 0x89];
const [BINARY_START, MORE, END] = [0x02, 0x00, 0x80];

function frame(first: number, payload: Uint8Array, mask = 0): Buffer {
  const { length } = payload;
  const header = Buffer.alloc(length < 126 ? 2 : length < 65_536 ? 4 : 10);
  header[0] = first;
  header[1] = mask | (length < 126 ? length : length < 65_536 ? 126 : 127);
  if (header.length === 4) header.writeUInt16BE(length, 2);
  if (header.length === 10) header.writeBigUInt64BE(BigInt(length), 2);
  return Buffer.concat([header, payload]);
}

function read(
  bytes: Uint8Array,
  countMax: () => number = () => Infinity,
  announcedBytes: () => number = () => 0,
): { readonly messages: readonly Buffer[]; readonly passed: string } {
  const messages: Buffer[] = [];
  const passed: Buffer[] = [];
  const { onread } = new MessageReader({
    messageBytesMax: MESSAGE_BYTES_MAX,
    announcedBytes,
    message: (message) => messages.push(message),
    pass: (piece) => passed.push(piece),
  });
  for (let at = 0; at < bytes.length;) {
    const place = (onread.buffer as () => Uint8Array)();
    const piece = bytes.subarray(at, at + Math.min(countMax(), place.length));
    place.set(piece);
    onread.callback(piece.length, place);
    at += piece.length;
  }
  return { messages, passed: Buffer.concat(passed).toString('latin1') };
}

const text = (...frames: readonly Buffer[]): string => Buffer.concat(frames).toString('latin1');

describe('a message reader', () => {
  it.each(Array.from({ length: 40 }, (_, seed) => seed))(
    'delivers a random sequence of WebSocket messages unchanged (seed %i)',
    (seed) => {
      const random = new SimRandom(seed, 'messages');
      const sizes = [0, 1, 125, 126, 4000, 20_000, 65_535, 65_536];
      const payload = (): Buffer => {
        const bytes = sizes[random.integer(0, sizes.length - 1)]!;
        return Buffer.alloc(bytes, random.bytes(97));
      };
      const sent: Buffer[] = [Buffer.from(ANSWER)];
      const messages: Buffer[] = [];
      const others: Buffer[] = [Buffer.from(ANSWER)];
      for (let n = random.integer(1, 6); n > 0; n -= 1) {
        const pieces = Array.from({ length: random.integer(1, 4) }, payload);
        for (const [at, piece] of pieces.entries()) {
          if (random.integer(0, 2) === 0) {
            const ping = frame(PING, random.bytes(random.integer(0, 125)));
            sent.push(ping);
            others.push(ping);
          }
          const isLast = at === pieces.length - 1;
          sent.push(frame((at === 0 ? BINARY_START : MORE) | (isLast ? END : 0), piece));
        }
        messages.push(Buffer.concat(pieces));
      }
      const widest = [9, 50, 1000, 70_000, 1_000_000][seed % 5]!;
      const told = [0, 10, 30_000, 2_000_000][seed % 4]!;
      const found = read(
        Buffer.concat(sent),
        () => random.integer(1, widest),
        () => told,
      );
      expect(found.messages.map(({ length }) => length)).toEqual(messages.map((one) => one.length));
      expect(found.messages.every((message, at) => message.equals(messages[at]!))).toBe(true);
      expect(found.passed).toBe(text(...others));
    },
  );

  it('returns messages that do not alias the shared read buffer', () => {
    const [one, two] = ['one', 'two'].map((word) => Buffer.from(word));
    const bytes = Buffer.concat([Buffer.from(ANSWER), frame(BINARY, one!), frame(BINARY, two!)]);
    const found = read(bytes, () => 5);
    expect(found.messages.map(String)).toEqual(['one', 'two']);
  });

  const refusal = Buffer.from('HTTP/1.1 503 Service Unavailable\r\n\r\nThe broker is stopping.');
  const answer = Buffer.from(ANSWER);
  const some = Buffer.from('some');
  const start = frame(BINARY_START, some);
  const fault = Buffer.of(END, 0);
  const later = frame(BINARY, some);
  it.each([
    ['a rejected HTTP upgrade', [], [refusal], []],
    ['an HTTP response whose headers never end', [], [Buffer.alloc(70_000, 'x')], []],
    ['a close frame and the data after it', [answer], [frame(CLOSE, some)], []],
    ['a text frame', [answer], [frame(TEXT, some)], []],
    ['a masked message', [answer], [frame(BINARY, some, 0x80)], []],
    ['a compressed message', [answer], [frame(BINARY | 0x40, some)], []],
    ['a final continuation frame without a preceding fragment', [answer], [frame(END, some)], []],
    [
      'a message that exceeds the size limit',
      [answer],
      [frame(BINARY, Buffer.alloc(MESSAGE_BYTES_MAX + 1))],
      [],
    ],
    ['a new binary message in the middle of a fragmented message', [answer], [start], [start]],
    ['a text frame in the middle of a fragmented message', [answer], [frame(TEXT, some)], [start]],
  ])(
    'leaves input that is not a valid binary WebSocket message for the ws library to handle (case: %s)',
    (_, before, bad, taken) => {
      const sent = [...before, ...taken, ...bad, later];
      const { messages, passed } = read(Buffer.concat(sent));
      expect(messages).toEqual([]);
      expect(passed).toBe(text(...before, ...(taken.length > 0 ? [fault] : []), ...bad, later));
    },
  );
});
