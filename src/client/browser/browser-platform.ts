/** The client platform for browsers, Deno and Bun. */
import { uniformInteger } from '../../base/uniform-random-integer.ts';
import { openGlobalWebSocket } from './browser-connect.ts';
import { consoleLog } from '../default-json-logger.ts';
import type { ClientPlatform } from '../platform-interface.ts';
import { systemClock } from '../system-clock.ts';
import { Utf8Bytes } from '../utf8-bytes.ts';
import type { Bytes } from '../types/bytes.ts';

const uint32 = (): number => crypto.getRandomValues(new Uint32Array(1))[0]!;

export const browserPlatform: ClientPlatform = {
  clock: systemClock,
  canSleep: true,
  random: {
    uint32,
    integer: (low, high) => uniformInteger(uint32, low, high),
    bytes: (length) => crypto.getRandomValues(new Uint8Array(length)),
  },
  createSocket: openGlobalWebSocket,
  logCreator: consoleLog,
  toBytes: ({ buffer, byteOffset, length }) =>
    // The cast is needed because this file is compiled with Node's types, in which `Bytes` means
    // Buffer. In a browser, `Bytes` means TextBytes, which Utf8Bytes implements.
    new Utf8Bytes(buffer as ArrayBuffer, byteOffset, length) as Uint8Array as Bytes,
};
