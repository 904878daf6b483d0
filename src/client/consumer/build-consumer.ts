/**
 * Builds the public consumer object. Its functions do not use `this`, so they can be passed around
 * individually.
 */
import type { ClientContext } from '../client-context.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { Consumer, ConsumerConfig } from '../types/consumer.ts';
import { FlotillaConsumer } from './consumer.ts';
import { CONSUMER_EVENTS, createConsumerContext } from './consumer-context.ts';
import type { CreateOwnership } from './partition-assignment-interface.ts';
import { CONSUMER, GROUPLESS_CONSUMER } from '../options/consumer.ts';

export function assembleConsumer(
  client: ClientContext,
  config: ConsumerConfig,
  createOwnership: CreateOwnership,
): Consumer {
  // Reject an explicit `groupId: undefined`, which probably comes from an unset variable. Without a
  // group, every consumer would read all records.
  if ('groupId' in config && (typeof config.groupId !== 'string' || config.groupId === '')) {
    throw new KafkaJSNonRetriableError(
      'Consumer groupId must be a non-empty string; omit it to read without a group.',
    );
  }
  client.checker.check(config.groupId === undefined ? GROUPLESS_CONSUMER : CONSUMER, config);
  const context = createConsumerContext(client, config);
  const consumer = new FlotillaConsumer(context, config, createOwnership);
  return {
    connect: (options) => consumer.connect(options),
    disconnect: () => consumer.disconnect(),
    subscribe: (subscription) => consumer.subscribe(subscription),
    assign: (partitions) => consumer.assign(partitions),
    run: (run) => consumer.run(run),
    stream: (options) => consumer.stream(options),
    stop: () => consumer.stop(),
    commitOffsets: (offsets) => consumer.commitOffsets(offsets),
    seek: (position) => consumer.seek(position),
    pause: (topics) => consumer.pause(topics),
    resume: (topics) => consumer.resume(topics),
    paused: () => consumer.paused(),
    describeGroup: () => consumer.describeGroup(),
    on: (type, listener) => context.emitter.on(type, listener),
    events: CONSUMER_EVENTS,
    get closed() {
      return consumer.closed.promise;
    },
    logger: () => context.logger,
    status: () => context.cluster.status(),
    [Symbol.asyncDispose]: () => consumer.disconnect(),
  };
}
