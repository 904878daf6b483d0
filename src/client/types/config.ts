/** What a Kafka object is made from. Names and defaults are kafkajs's; what is ours says so. */
import type { Clock } from '../../platform/clock.ts';
import type { Random } from '../../platform/random.ts';
import type { logLevel } from '../constants.ts';
import type { CreateSocket } from '../connection/open-connection.ts';
import type { LoginOptions } from './login.ts';
import type { TLSOptions } from './tls.ts';

export type BrokersFunction = () => readonly string[] | Promise<readonly string[]>;

export interface KafkaConfig extends LoginOptions {
  /** `ws://host:port`, `wss://host:port`, `http://host:port` or `host:port`; or a function that returns them. */
  brokers: readonly string[] | BrokersFunction;
  /**
   * Names the program in logs, metrics and quotas.
   * @default 'flotilla-client'
   */
  clientId?: string;
  /**
   * Ms for the first round of connecting to the brokers. Each later round gets twice as long, up to 8 s.
   * @default 1000
   */
  connectionTimeout?: number;
  /**
   * Ms for an answer, beyond the time that the request itself may take.
   * @default 30000
   */
  requestTimeout?: number;
  /**
   * How often to try again, and after which pauses in ms.
   * @default { initialRetryTime: 300, multiplier: 2, factor: 0.2, maxRetryTime: 30000, retries: 5 }
   */
  retry?: RetryOptions;
  /**
   * `NOTHING`, `ERROR`, `WARN`, `INFO` or `DEBUG`.
   * @default logLevel.WARN
   */
  logLevel?: logLevel;
  /** Receives the log entries, as in kafkajs. */
  logCreator?: logCreator;
  /**
   * `true`, or in Node `{ ca, cert, key, passphrase, rejectUnauthorized, servername }`. `host:port` then means `wss://host:port`.
   * @default false
   */
  ssl?: boolean | TLSOptions;
  /** No effect: every request has a time-out. */
  enforceRequestTimeout?: boolean;

  /** `(url, signal) => socket` supplies a WebSocket of your own. */
  createSocket?: CreateSocket;
  /** The clock, for simulations. */
  clock?: Clock;
  random?: Random;
}

export interface RetryOptions {
  /**
   * The longest pause between two tries, in ms. An idempotent producer pauses for at most 1000.
   * @default 30000
   */
  maxRetryTime?: number;
  /**
   * The first pause, in ms.
   * @default 300
   */
  initialRetryTime?: number;
  /**
   * Each pause varies at random by this share.
   * @default 0.2
   */
  factor?: number;
  /**
   * Each pause is this many times as long as the one before.
   * @default 2
   */
  multiplier?: number;
  /**
   * An idempotent producer retries until `deliveryTimeoutMs`, unless its own `retry` sets this.
   * @default 5
   */
  retries?: number;
  /**
   * Whether a consumer starts again after a retriable error that its retries did not solve.
   * @default async () => true
   */
  restartOnFailure?: (error: Error) => Promise<boolean>;
}

export interface LogEntry {
  namespace: string;
  level: logLevel;
  label: string;
  log: LoggerEntryContent;
}

export interface LoggerEntryContent {
  readonly timestamp: string;
  readonly message: string;
  // oxlint-disable-next-line typescript/no-explicit-any -- kafkajs's type
  [key: string]: any;
}

export type logCreator = (level: logLevel) => (entry: LogEntry) => void;

export interface Logger {
  info: (message: string, extra?: object) => void;
  error: (message: string, extra?: object) => void;
  warn: (message: string, extra?: object) => void;
  debug: (message: string, extra?: object) => void;
  namespace: (namespace: string, level?: logLevel) => Logger;
  setLogLevel: (level: logLevel) => void;
}

/** Ours: gives up waiting. What was sent before may still happen. */
export interface Abortable {
  signal?: AbortSignal;
}
