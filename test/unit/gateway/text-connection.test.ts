// Goal: a JSON socket sends small lines in one piece, and keeps at most a slice of a cut line.
// Method: parts are given to a connection whose WebSocket records what it is asked to send.
import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { WebSocket } from 'ws';
import { TextConnection } from '../../../src/gateway/ws/json-upgrade.ts';

const SLICE_BYTES = 32 * 1024;

test.each([
  { cutBytes: SLICE_BYTES - 1, messages: [[5, true]] },
  {
    cutBytes: SLICE_BYTES,
    messages: [
      [5, true],
      [SLICE_BYTES, false],
    ],
  },
])('a part that ends $cutBytes bytes into a line', ({ cutBytes, messages }) => {
  const sent: [bytes: number, isFinal: boolean][] = [];
  const socket = {
    readyState: WebSocket.OPEN,
    OPEN: WebSocket.OPEN,
    bufferedAmount: 0,
    send: ({ length }: Uint8Array, { fin = true }) => sent.push([length, fin]),
  } as unknown as WebSocket;
  const connection = new TextConnection(socket, new PassThrough(), { host: 'client', port: 1 });
  connection.sendPart(Buffer.from(`first\n${'x'.repeat(cutBytes)}`));
  expect(sent).toEqual(messages);
  connection.sendPart(Buffer.from('end\n'));
  expect(sent.at(-1)![1]).toBe(true);
  expect(sent.reduce((sum, [bytes]) => sum + bytes, 0)).toBe(5 + cutBytes + 3);
});
