import { AsyncLocalStorage } from 'node:async_hooks';
import { randomBytes } from 'node:crypto';
import { uniformInteger } from '../../base/uniform-random-integer.ts';
import { atEndOfTurn } from '../../websocket/end-of-turn.ts';
import { startLongTimer } from '../../platform/long-timer.ts';
import { BrokerSpread } from '../cluster/broker-spread.ts';
import { LeaderRoutes } from '../cluster/leader-routes.ts';
import { consoleLog } from '../default-json-logger.ts';
import type { ClientPlatform } from '../platform-interface.ts';
import { systemClock } from '../system-clock.ts';
import { socketsWith } from './web-socket.ts';

const uint32 = (): number => randomBytes(4).readUInt32BE();

export const nodePlatform: ClientPlatform = {
  clock: systemClock,
  canSleep: true,
  backgroundClock: {
    ...systemClock,
    setTimer: (delayMs, fire) =>
      startLongTimer(delayMs, fire, (stepMs, next) => {
        const handle = setTimeout(next, stepMs);
        // A test environment such as jsdom returns a number.
        (handle as Partial<typeof handle>).unref?.();
        return () => clearTimeout(handle);
      }),
  },
  random: {
    uint32,
    integer: (low, high) => uniformInteger(uint32, low, high),
    bytes: (length) => new Uint8Array(randomBytes(length)),
  },
  createSocket: socketsWith(),
  LeaderRoutes,
  BrokerSpread,
  atEndOfTurn,
  captureContext: () => AsyncLocalStorage.snapshot(),
  ownTransactions: new AsyncLocalStorage(),
  logCreator: consoleLog,
  toBytes: ({ buffer, byteOffset, length }) => Buffer.from(buffer, byteOffset, length),
};
