/**
 * Steps a simulation in Node. All pending promise reactions must run between two simulated events.
 * V8 can be asked to run them directly, which costs a fifth as much as a turn of the event loop.
 * That works only outside a promise reaction, so it is done in a setImmediate callback.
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
