/** The connection of one producer, consumer, reader or admin client, which `close()` can end. */
import { KafkaJSNumberOfRetriesExceeded } from '../errors.ts';
import type { Lifecycle, Resource } from '../lifecycle.ts';
import type { Abortable } from '../types/config.ts';
import type { FlotillaConnection } from '../connection/open-connection.ts';
import { Cluster, type RequestOptions } from './cluster.ts';
import type { ClusterOptions } from './main-connection.ts';
import { ControlConnection } from './control-connection.ts';
import type { ApiName } from './request-observer.ts';

/** How long a call that connects by itself waits for a broker. It is a send's default timeout. */
const FIRST_CALL_MS = 120_000;

export class ClientCluster extends Cluster {
  readonly control = new ControlConnection(this);
  private readonly lifecycle: Lifecycle;
  private resource!: Resource;

  constructor(options: ClusterOptions, lifecycle: Lifecycle) {
    super(options);
    this.lifecycle = lifecycle;
    this.closeWith({ stage: 'connections', stop: () => this.disconnect() });
  }

  /** Lets the client that owns this connection finish its work. Call this before `connect`. */
  closeWith(owner: Resource): void {
    const abort = (): void => {
      owner.abort?.();
      void this.disconnect();
    };
    this.resource = { ...owner, abort };
  }

  override async connect(options?: Abortable): Promise<void> {
    this.lifecycle.add(this.resource);
    try {
      await super.connect(options);
    } finally {
      this.unregisterIfClosed();
    }
  }

  override async disconnect(): Promise<void> {
    await Promise.all([super.disconnect(), this.control.close()]);
    this.unregisterIfClosed();
  }

  /**
   * Repeats the first steps of a call that connects by itself, for as long as a cluster may take to
   * start. An application that sets `retry.retries` gets only those.
   */
  async untilReachable<Result>(start: () => Promise<Result>): Promise<Result> {
    const { platform, retry } = this.options;
    const deadlineMs = platform.clock.monotonic() + FIRST_CALL_MS;
    for (;;) {
      try {
        return await start();
      } catch (error) {
        const hasTime = retry.retries === undefined && platform.clock.monotonic() < deadlineMs;
        if (!hasTime || !(error instanceof KafkaJSNumberOfRetriesExceeded)) throw error;
      }
    }
  }

  protected override attempt<T>(
    api: ApiName,
    call: (broker: FlotillaConnection) => Promise<T>,
    options: RequestOptions<T>,
  ): Promise<T> {
    const send = (via: Cluster): Promise<T> =>
      via === this
        ? super.attempt(api, call, options)
        : via.request(api, call, { ...options, retry: false });
    return this.control.run({ send, repeat: options.repeat });
  }

  private unregisterIfClosed(): void {
    if (!this.isOpen()) this.lifecycle.delete(this.resource);
  }
}
