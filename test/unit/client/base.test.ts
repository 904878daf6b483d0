// The building blocks of all clients: retries, events, logging and errors.
import { describe, expect, it } from 'vitest';
import { listenForAbort } from '../../../src/base/abort-signal-listeners.ts';
import { logLevel } from '../../../src/client/kafkajs-enums.ts';
import { toKafkaJSError } from '../../../src/client/error-mapping.ts';
import * as errors from '../../../src/client/errors.ts';
import { clientEvents, EventEmitter } from '../../../src/client/instrumentation-events.ts';
import { createLogger } from '../../../src/client/logger.ts';
import { JitteredBackoff, retry } from '../../../src/client/retry.ts';
import type { LogEntry } from '../../../src/client/types.ts';
import { Utf8Bytes } from '../../../src/client/utf8-bytes.ts';
import { BrokerError } from '../../../src/model/errors.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { settle } from '../../support/settle.ts';

const sim = new Simulation({ seed: 1, settle });
const deps = { clock: sim.clock('c'), random: sim.random('r') };

describe('retrying', () => {
  it('backs off exponentially with jitter, starting from the kafkajs default delay, up to maxRetryTime', () => {
    const backoff = new JitteredBackoff({ maxRetryTime: 2000 }, deps.random);
    const waits = Array.from({ length: 6 }, () => backoff.next());
    expect(waits[0]).toBeGreaterThanOrEqual(240);
    expect(waits[0]).toBeLessThanOrEqual(360);
    expect(waits[1]! / waits[0]!).toBeGreaterThanOrEqual(1.6);
    expect(waits[1]! / waits[0]!).toBeLessThanOrEqual(2.41);
    expect(waits.at(-1)).toBe(2000);
  });

  it('stops when the retries are used up, with the last error as the cause', async () => {
    let tries = 0;
    const attempt = (): Promise<never> => {
      tries += 1;
      return Promise.reject(new errors.KafkaJSError(`try ${tries}`));
    };
    await expect(sim.run(retry(deps, { retries: 3 }, attempt))).rejects.toMatchObject({
      name: 'KafkaJSNumberOfRetriesExceeded',
      message: 'try 4',
      retryCount: 3,
      retriable: false,
      cause: { message: 'try 4' },
    });
  });

  it('stops immediately on a non-retriable error or an aborted signal', async () => {
    const fatal = new errors.KafkaJSNonRetriableError('no');
    await expect(retry(deps, {}, () => Promise.reject(fatal))).rejects.toBe(fatal);
    const bug = new TypeError('a bug');
    await expect(retry(deps, {}, () => Promise.reject(bug))).rejects.toBe(bug);
    const giveUp = new AbortController();
    sim.after(100, () => giveUp.abort(new Error('enough')));
    const again = retry(
      deps,
      {},
      () => Promise.reject(new errors.KafkaJSError('again')),
      giveUp.signal,
    );
    await expect(sim.run(again)).rejects.toThrow('enough');
  });
});

describe('events', () => {
  it('are delivered to the other listeners if one listener throws, and the error is logged', async () => {
    const entries: LogEntry[] = [];
    const logCreator = () => (entry: LogEntry) => void entries.push(entry);
    const logger = createLogger({ level: logLevel.ERROR, logCreator, clock: deps.clock });
    const { CONNECT, DISCONNECT } = clientEvents('admin');
    const types = [CONNECT, DISCONNECT];
    const emitter = new EventEmitter<Record<string, unknown>>({ types, clock: deps.clock, logger });
    const seen: unknown[] = [];
    emitter.on(CONNECT, () => {
      throw new Error('broken listener');
    });
    const stop = emitter.on(CONNECT, (event) => void seen.push(event));
    emitter.emit(CONNECT, null);
    emitter.emit(DISCONNECT, null);
    stop();
    emitter.emit(CONNECT, null);
    const timestamp = expect.any(Number) as number;
    expect(seen).toEqual([{ id: '1', type: 'admin.connect', timestamp, payload: null }]);
    await Promise.resolve();
    await Promise.resolve();
    expect(entries[0]!.log.message).toContain('broken listener');
    expect(() => emitter.on('admin.nothing', () => undefined)).toThrow('admin.connect');
  });
});

describe('the client logger', () => {
  it('has the kafkajs format, with global and per-namespace levels', () => {
    const entries: LogEntry[] = [];
    const logCreator = () => (entry: LogEntry) => void entries.push(entry);
    const root = createLogger({ level: logLevel.WARN, logCreator, clock: deps.clock });
    const talkative = root.namespace('Loud', logLevel.DEBUG);
    root.info('not heard');
    root.warn('heard', { broker: 'b' });
    talkative.debug('heard too');
    root.setLogLevel(logLevel.INFO);
    root.namespace('Later').info('heard now');
    expect(entries).toMatchObject([
      { namespace: '', level: 2, label: 'WARN', log: { message: 'heard', broker: 'b' } },
      { namespace: 'Loud', level: 5, label: 'DEBUG' },
      { namespace: 'Later', level: 4, label: 'INFO' },
    ]);
    expect(entries[0]!.log.timestamp).toMatch(/^\d{4}-\d\d-\d\dT/);
  });
});

describe('errors', () => {
  it.each([
    ['NOT_LEADER_OR_FOLLOWER', { type: 'NOT_LEADER_FOR_PARTITION', code: 6, retriable: true }],
    ['NOT_COORDINATOR', { type: 'NOT_COORDINATOR_FOR_GROUP', code: 16, retriable: true }],
    ['UNKNOWN_SERVER_ERROR', { type: 'UNKNOWN', code: -1, retriable: false }],
    ['INVALID_RECORD', { type: 'INVALID_RECORD', code: 87, retriable: false }],
  ] as const)('a broker error (%s) maps to a kafkajs protocol error', (name, expected) => {
    const error = toKafkaJSError(new BrokerError(name, 'The sentence.'));
    expect(error).toBeInstanceOf(errors.KafkaJSProtocolError);
    expect(error).toMatchObject({ name: 'KafkaJSProtocolError', message: 'The sentence.' });
    expect(error).toMatchObject(expected);
  });

  it('a lost connection maps to a kafkajs connection error that names the broker', () => {
    const error = toKafkaJSError(new BrokerError('NETWORK_EXCEPTION'), 'ws://b1');
    expect(error).toBeInstanceOf(errors.KafkaJSConnectionError);
    expect(error).toMatchObject({ name: 'KafkaJSConnectionClosedError', broker: 'ws://b1' });
  });

  it('a TypeError is passed through unchanged instead of being converted to a KafkaJSError', () => {
    const bug = new TypeError('a bug');
    expect(toKafkaJSError(bug)).toBe(bug);
    expect(toKafkaJSError('text')).toBeInstanceOf(errors.KafkaJSError);
  });
});

it('an abort callback is not called if an earlier callback for the same signal unregisters it', () => {
  const controller = new AbortController();
  const called: string[] = [];
  listenForAbort(controller.signal, () => {
    called.push('first');
    leave();
  });
  const leave = listenForAbort(controller.signal, () => void called.push('second'));
  listenForAbort(controller.signal, () => void called.push('third'));
  controller.abort();
  expect(called).toEqual(['first', 'third']);
});

it('Utf8Bytes, the browser substitute for Buffer, converts to a UTF-8 string, and so do its slices', () => {
  const bytes = new Utf8Bytes(new TextEncoder().encode('{"ä":1}'));
  expect(String(bytes)).toBe('{"ä":1}');
  expect(String(bytes.subarray(0, 1))).toBe('{');
  expect(JSON.parse(String(bytes))).toEqual({ ä: 1 });
});

it('Utf8Bytes keeps a leading byte order mark when it converts to a string, as Buffer does', () => {
  const marked = Buffer.from('\ufeffa');
  expect(String(new Utf8Bytes(marked))).toBe(String(marked));
});
