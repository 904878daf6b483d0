/** Sends a client's requests over its main connection, and judges the broker by their results. */
import type { BrokerError } from '../../model/errors.ts';
import { isThrottled } from '../../model/quota-error.ts';
import { withTimeout } from '../../platform/timers.ts';
import { KafkaJSConnectionError } from '../errors.ts';
import { toKafkaJSError } from '../error-mapping.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { isRetriable, retry, unlessAborted, type RetrySettings } from '../retry.ts';
import type { Abortable } from '../types/config.ts';
import { type ApiName, RequestObserver } from './request-observer.ts';
import type { TopicCache } from './topic-cache.ts';
import { topicCacheOf } from './topic-requests.ts';
import { METADATA } from './isolated-broker-detector.ts';

import { type ClusterOptions, MainConnection } from './main-connection.ts';

export interface RequestOptions<T = unknown> extends Abortable {
  /** The retry options for this request. `false` means a single attempt. */
  readonly retry?: RetrySettings | false;
  /** See `ControlRequest`. */
  readonly repeat?: (via: Cluster, original: Promise<T>) => Promise<T>;
}

const LIMIT_WARNING_MS = 60_000;

export class Cluster extends MainConnection {
  readonly topics: TopicCache = topicCacheOf(this);
  private readonly observer: RequestObserver;
  private nextLimitWarningMs = -Infinity;

  constructor(options: ClusterOptions) {
    super(options);
    this.observer = new RequestObserver(
      options.platform.clock,
      options.clientId,
      options.listeners,
    );
  }

  /** Returns another client for the broker of `connection`. Its `connect` makes a single attempt. */
  second({ url }: FlotillaConnection): Cluster {
    const { options } = this;
    const first = this.brokers.discovery && { ...this.brokers.discovery, urls: [url] };
    return new Cluster({ ...options, first, retry: { ...options.retry, retries: 0 } });
  }

  /** Like `connection`, but waits at most `connectionWaitMsMax` if that is set. */
  private async connectionWithTimeout(signal?: AbortSignal): Promise<FlotillaConnection> {
    const { platform, connectionWaitMsMax: msMax } = this.options;
    if (this.current || msMax === undefined) return this.connection(signal);
    return withTimeout(platform.clock, msMax, this.connection(signal), () => {
      throw new KafkaJSConnectionError('No broker is reachable at the moment.');
    });
  }

  /**
   * Sends a request with retries. Use it only for requests that are safe to repeat and whose order
   * does not matter. Failures are thrown as kafkajs errors.
   */
  request<T>(
    api: ApiName,
    call: (broker: FlotillaConnection) => Promise<T>,
    request: RequestOptions<T> = {},
  ): Promise<T> {
    const { retry: override, signal } = request;
    const { platform, retry: usual } = this.options;
    const options = override === false ? { retries: 0 } : { ...usual, ...override };
    const once = (): Promise<T> => this.attempt(api, call, request);
    if (override === false) return once();
    // If the caller passed no signal, stop retrying when the client disconnects. Otherwise the
    // retry timer would keep the process alive.
    return retry(platform, options, once, signal ?? this.lifetime?.signal);
  }

  protected async attempt<T>(
    api: ApiName,
    call: (broker: FlotillaConnection) => Promise<T>,
    { signal }: RequestOptions<T>,
  ): Promise<T> {
    return this.send(api, await this.connectionWithTimeout(signal), call, { signal });
  }

  /**
   * Sends a request once on the given connection, without retries. The request is written
   * synchronously. `about` identifies the request's partition.
   */
  async send<T>(
    api: ApiName,
    connection: FlotillaConnection,
    call: (broker: FlotillaConnection) => Promise<T>,
    { signal, about }: { readonly signal?: AbortSignal | undefined; readonly about?: string } = {},
  ): Promise<T> {
    const response = this.observed(api, connection, call, about);
    return signal === undefined ? response : unlessAborted(response, signal);
  }

  private async observed<T>(
    api: ApiName,
    connection: FlotillaConnection,
    call: (broker: FlotillaConnection) => Promise<T>,
    about: string | undefined,
  ): Promise<T> {
    const { clock } = this.options.platform;
    const startedMs = clock.monotonic();
    try {
      const response = await this.inFlight.during(api, connection, () =>
        this.observer.observe(api, connection.url, () => call(connection)),
      );
      if (connection === this.current) {
        this.brokerHealth.succeeded(api, about);
        if (api === 'Produce') this.brokerHealth.wrote(startedMs, clock.monotonic());
      }
      return response;
    } catch (cause) {
      const error = toKafkaJSError(cause, connection.url);
      if (connection === this.current) {
        const subject = api === 'Metadata' && !this.options.platform.embedded ? METADATA : about;
        this.failed(
          connection,
          error,
          subject === undefined ? { startedMs } : { startedMs, about: subject },
        );
      } else if (isRetriable(error) && !isThrottled(cause)) this.routes?.failed(connection);
      throw error;
    }
  }

  /**
   * Called when a subscription receives data from the partition leader. This counts as a successful
   * Fetch request when the client judges the broker's health.
   */
  pushed(about: string): void {
    this.brokerHealth.succeeded('Fetch', about);
  }

  /**
   * Called when the broker rejects a subscription. This counts as a failed request, and the client
   * switches to another broker if such failures go on for too long. `startedMs` is when the
   * subscription's partition became unavailable.
   */
  refused(
    error: BrokerError,
    requested: { readonly startedMs: number; readonly about: string },
  ): void {
    const { current, options } = this;
    const nowMs = options.platform.clock.monotonic();
    if (error.errorName === 'THROTTLING_QUOTA_EXCEEDED' && nowMs >= this.nextLimitWarningMs) {
      this.nextLimitWarningMs = nowMs + LIMIT_WARNING_MS;
      options.logger.warn('Waiting to read, because the broker is at a limit', {
        broker: current?.url,
        partition: requested.about,
        type: error.errorName,
        error: error.message,
      });
    }
    if (current) this.failed(current, toKafkaJSError(error, current.url), requested);
  }

  private failed(
    connection: FlotillaConnection,
    error: Error,
    requested: { readonly startedMs: number; readonly about?: string },
  ): void {
    const { clock, embedded } = this.options.platform;
    const nowMs = clock.monotonic();
    if (this.brokerHealth.isOnlySlow(requested.startedMs, nowMs)) return;
    // Inside a broker, one long request may only mean that the whole process was paused.
    this.brokerHealth.failed(error, embedded ? { ...requested, startedMs: nowMs } : requested);
    if (embedded) {
      const about = this.brokerHealth.takeLost(nowMs, embedded.isolatedMs);
      if (about !== undefined) embedded.isolated(about);
    } else if (this.brokerHealth.isLost(nowMs)) this.leaveIsolatedBroker(connection, error);
  }
}
