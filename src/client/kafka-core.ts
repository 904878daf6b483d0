/**
 * The part of the Kafka class that every build has: configuration, logger, producers, and reading
 * without a group.
 */
import { type ClientContext, contextOf, newTokenOwner } from './client-context.ts';
import { CLOSE } from './options/client.ts';
import { optionalDuration } from './parse-numbers.ts';
import type { ClientPlatform } from './platform-interface.ts';
import { mechanismOf } from './login/authenticator.ts';
import { createProducer } from './producer/producer.ts';
import { readRecords } from './topic-reader/record-async-iterator.ts';
import { TopicTable } from './topic-reader/topic-table.ts';
import type { CloseOptions, KafkaConfig, Logger } from './types/config.ts';
import type { ClientStatus } from './types/instrumentation-events.ts';
import type { Producer, ProducerConfig } from './types/producer.ts';
import type { ReadOptions, RecordLoop, Table, TableOptions } from './types/topic-reader.ts';

const GRACE_MS = 30_000;

export class KafkaCore {
  protected readonly context: ClientContext;

  constructor(config: KafkaConfig, platform: ClientPlatform) {
    this.context = contextOf(config, platform);
  }

  producer(config: ProducerConfig = {}): Producer {
    return createProducer(this.context, config);
  }

  /**
   * Reads a topic without a group: `for await (const record of kafka.read('orders', { since: '24h'
   * }))`. Records are ordered within a partition. `break` stops the read and releases its
   * resources.
   */
  read(topic: string, options?: ReadOptions): RecordLoop {
    return readRecords(this.context, topic, options);
  }

  /** The last value of each key of a topic, kept up to date until `close()`. */
  table(topic: string, options?: TableOptions): Table {
    return new TopicTable(this.context, topic, options);
  }

  /**
   * Yields the current status of the reads and tables, and then each change. It is `connected` only
   * while none of them is down.
   */
  status(): AsyncIterableIterator<ClientStatus> {
    return this.context.readersStatus.feed.read();
  }

  /**
   * Logs in again on every connection, and retries at once those that are down. Earlier sends finish
   * or fail first. Once this resolves, nothing uses an earlier token. It never rejects: reads, tables
   * and sends report a login that fails.
   */
  reauthenticate(): Promise<void> {
    const { logins, login, lifecycle, platform } = this.context;
    return logins.reauthenticate(lifecycle.flush(), async (owner = newTokenOwner(this.context)) => {
      // Once `close` is called, only a connection that needs a token asks for one.
      lifecycle.checkOpen('handlers');
      await mechanismOf({
        ...login,
        clock: platform.clock,
        ask: (request) => logins.ask(request, owner),
      });
    });
  }

  logger(): Logger {
    return this.context.logger;
  }

  /**
   * Closes everything that was created from this object, within `graceMs` (default: 30 s).
   * Consumers and workers stop first, and their running handlers may still send. Then producers
   * flush. Do not await this in a handler or in the body of a loop, because it waits for them.
   */
  async close(options: CloseOptions = {}): Promise<void> {
    const { checker, lifecycle, logins } = this.context;
    checker.check(CLOSE, options);
    await lifecycle.close(optionalDuration(options, 'graceMs', GRACE_MS));
    logins.close();
    this.context.readersStatus.show({ kind: 'closed' });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
