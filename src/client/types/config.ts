/**
 * The configuration of a Kafka object. Names and defaults are those of kafkajs, except for
 * Flotilla's extensions.
 */
import type { Duration } from '../../model/duration.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Random } from '../../platform/random.ts';
import type { logLevel } from '../kafkajs-enums.ts';
import type { CreateSocket } from '../connection/open-connection.ts';
import type { LoginOptions } from './authentication-options.ts';
import type { TLSOptions } from './tls.ts';

export type BrokersFunction = () => readonly string[] | Promise<readonly string[]>;

export interface KafkaConfig extends LoginOptions {
  /** `ws://host:port`, `wss://host:port`, `http://host:port` or `host:port`; or a function that returns them. */
  brokers: readonly string[] | BrokersFunction;
  /**
   * Identifies the application in logs, metrics and quotas.
   * @default 'flotilla-client'
   */
  clientId?: string;
  /**
   * The timeout in ms for the first round of connection attempts. It doubles after each round that
   * times out, up to 8 s.
   * @default 3000
   */
  connectionTimeout?: Duration;
  /**
   * How many ms to wait for a response. If a request allows the broker to wait, as a fetch does
   * with its maximum wait time, that time is added to this timeout. It starts again while the
   * response waits behind data that keeps moving.
   * @default 30000
   */
  requestTimeout?: Duration;
  /**
   * The number of retries, and the backoff between them in ms.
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
   * Enables TLS, so that `host:port` means `wss://host:port`. Pass `true`, or in Node `{ ca, cert,
   * key, passphrase, rejectUnauthorized, servername }`.
   * @default false
   */
  ssl?: boolean | TLSOptions;
  /** No effect: every request has a timeout. */
  enforceRequestTimeout?: boolean;

  /**
   * While a request or subscription waits, the client probes a broker that has sent nothing for
   * this many ms. Without a response within a second, it tries another broker. Higher values, up
   * to 20000, save traffic and battery, and delay the failover.
   * @default 2000
   */
  probeIntervalMs?: Duration;
  /**
   * In Node, a busy producer or consumer also connects to the leaders of its partitions, and a
   * client may move to another broker on a listed host. With `false`, the client uses an address
   * that is not listed only while no listed one can be reached.
   * @default true
   */
  connectToLeaders?: boolean;
  /**
   * A function that creates the client's WebSockets, for applications that need a custom
   * implementation. It is called with the URL and an abort signal.
   */
  createSocket?: CreateSocket;
  /**
   * Create spans and add trace headers to records if the application has registered an
   * OpenTelemetry SDK. Node.js only.
   * @default true
   */
  tracing?: boolean;
  /** The clock, for simulations. */
  clock?: Clock;
  random?: Random;
}

export interface RetryOptions {
  /**
   * The maximum backoff between two attempts, in ms. While it is connected, an idempotent producer
   * waits at most 1000.
   * @default 30000
   */
  maxRetryTime?: Duration;
  /**
   * The first backoff, in ms.
   * @default 300
   */
  initialRetryTime?: Duration;
  /**
   * Each backoff varies randomly by this fraction.
   * @default 0.2
   */
  factor?: number;
  /**
   * Each backoff is this many times as long as the previous one.
   * @default 2
   */
  multiplier?: number;
  /**
   * The maximum number of retries.
   *
   * An idempotent producer uses only the value in its own `retry` options. If none is set there, it
   * retries until `deliveryTimeoutMs` has passed.
   * @default 5
   */
  retries?: number;
  /**
   * Decides whether a consumer restarts after it has used up its retries on a retriable error.
   * @default async () => true
   */
  restartOnFailure?: (error: Error) => boolean | Promise<boolean>;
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

/**
 * A Flotilla extension that lets the caller stop waiting for a call by aborting `signal`. A request
 * that was already sent might still take effect.
 */
export interface Abortable {
  signal?: AbortSignal;
}

export interface CloseOptions {
  /** The time limit, in ms or as a duration. Handlers that outlast it are not committed. */
  graceMs?: Duration;
}
