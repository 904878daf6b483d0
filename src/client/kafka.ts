/** The complete kafkajs-compatible client, independent of the platform. */
import { createAdmin } from './admin/admin.ts';
import { createConsumer } from './consumer/index.ts';
import { KafkaCore } from './kafka-core.ts';
import { createShareConsumer } from './share/consumer.ts';
import { SharedProducers } from './topic/shared-producers.ts';
import type { Tracer } from './topic/tracer.ts';
import { type TopicParts, TypedTopic } from './topic/typed-topic.ts';
import type { JsonForm, JsonTopicOptions, Topic, TopicOptions } from './topic/types.ts';
import type { Admin, AdminConfig } from './types/admin.ts';
import type { Consumer, ConsumerConfig } from './types/consumer.ts';
import type { ShareConsumer, ShareConsumerConfig } from './types/share.ts';

export class Kafka extends KafkaCore {
  private topicParts: TopicParts | undefined;

  /** A topic without a schema and with tombstones, whose value is `null`. */
  topic<Input = unknown>(
    name: string,
    options: JsonTopicOptions & { tombstones: true },
  ): Topic<JsonForm<Input> | null, Input | JsonForm<Input> | null>;
  /** `topic<Order>('orders')` declares the type of a topic's JSON values, and nothing checks it. */
  topic<Input = unknown>(
    name: string,
    options?: JsonTopicOptions & { tombstones?: false },
  ): Topic<JsonForm<Input>, Input | JsonForm<Input>>;
  /** A typed topic with tombstones, whose value is `null`. */
  topic<Input = unknown, Value = Input>(
    name: string,
    options: TopicOptions<Input, Value> & { tombstones: true },
  ): Topic<Value | null, Input | null>;
  /** `topic('orders', { schema: Order })` validates a topic's values, which are JSON on the wire. */
  topic<Input = unknown, Value = Input>(
    name: string,
    options?: TopicOptions<Input, Value> & { tombstones?: false },
  ): Topic<Value, Input>;
  topic(name: string, options: TopicOptions = {}): Topic<unknown> {
    const { context: client } = this;
    const tracer = this.topicParts?.tracer ?? this.tracer();
    this.topicParts ??= { client, tracer, producers: new SharedProducers(client, tracer) };
    return new TypedTopic(this.topicParts, name, options);
  }

  /**
   * With a `groupId`, the consumer joins that group. Without one, it reads all partitions of its
   * topics.
   */
  consumer(config: ConsumerConfig = {}): Consumer {
    return createConsumer(this.context, config);
  }

  /**
   * Creates a queue worker. Each record goes to one worker, which acknowledges, retries or rejects
   * it.
   */
  shareConsumer(config: ShareConsumerConfig): ShareConsumer {
    return createShareConsumer(this.context, config);
  }

  admin(config: AdminConfig = {}): Admin {
    return createAdmin(this.context, config);
  }

  /** @internal */
  protected tracer(): Tracer | undefined {
    return undefined;
  }
}
