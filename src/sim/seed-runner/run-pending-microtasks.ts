/**
 * Runs the events of a simulation in Node. All pending microtasks must run between two simulated
 * events.
 *
 * Waiting for a turn of the event loop would run them, but asking V8 to run them directly is five
 * times faster. That V8 call does not work from inside a microtask, so it is made from a
 * setImmediate callback.
 */
import { setFlagsFromString } from 'node:v8';
import { compileFunction } from 'node:vm';
import type { Turns } from '../drain-microtasks.ts';

/**
 * The simulation yields to the event loop after this many events, so that Node can check for
 * unhandled rejections.
 */
const EVENTS_PER_TURN = 32;

export function settle(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve));
}

export function fastTurns(): Turns {
  setFlagsFromString('--allow-natives-syntax');
  const runReactions = compileFunction('%PerformMicrotaskCheckpoint()');
  return {
    repeat: (step) =>
      new Promise((resolve, reject) => {
        const turn = (): void => {
          try {
            for (let n = 0; n < EVENTS_PER_TURN; n += 1) {
              runReactions();
              if (!step()) return resolve();
            }
            setImmediate(turn);
          } catch (error) {
            reject(error);
          }
        };
        setImmediate(turn);
      }),
  };
}
