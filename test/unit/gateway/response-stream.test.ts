// Goal: the write buffer of a TLS socket counts for as long as Node keeps it, across its responses.
// Method: responses that hold what is written, on a stand-in for a keep-alive socket.
import { EventEmitter } from 'node:events';
import type { ServerResponse } from 'node:http';
import { expect, test } from 'vitest';
import { ResponseStream } from '../../../src/gateway/http/request-handling/response-stream.ts';
import { ResponseMemory } from '../../../src/gateway/memory/response-memory.ts';
import { simulatedWorld } from '../../support/worlds.ts';

const LIMITS = { bytesMax: 8000, reserveBytes: 4000, sliceBytes: 512 };

test('a keep-alive TLS socket counts its largest response until the socket closes', () => {
  const { clock } = simulatedWorld();
  const memory = new ResponseMemory(clock, LIMITS);
  const socket = Object.assign(new EventEmitter(), { encrypted: true });
  const countedAfter = (bytes: number): number => {
    let written = (): void => undefined;
    const response = Object.assign(new EventEmitter(), {
      req: { socket },
      writableLength: 0,
      write(part: Uint8Array, done: () => void) {
        response.writableLength += part.length;
        written = done;
      },
    });
    const stream = new ResponseStream(
      response as unknown as ServerResponse,
      { clock, memory },
      { stallMsMax: 1000 },
    );
    stream.sendQueue.send([new Uint8Array(bytes)]);
    written();
    response.emit('close');
    return memory.tlsBytes + LIMITS.sliceBytes;
  };
  expect([3000, 2000, 4000].map(countedAfter)).toEqual([3000, 3000, 4000]);
  socket.emit('close');
  expect(memory.tlsBytes).toBe(0);
});
