/** The whole client, as kafkajs has it, on whatever platform. */
import { createAdmin } from './admin/admin.ts';
import { createConsumer } from './consumer/index.ts';
import { KafkaCore } from './kafka-core.ts';
import { createShareConsumer } from './share/consumer.ts';
import type { Admin, AdminConfig } from './types/admin.ts';
import type { Consumer, ConsumerConfig } from './types/consumer.ts';
import type { ShareConsumer, ShareConsumerConfig } from './types/share.ts';

export class Kafka extends KafkaCore {
  /** With a `groupId` in a group, else of all partitions of its topics. */
  consumer(config: ConsumerConfig = {}): Consumer {
    return createConsumer(this.context, config);
  }

  /** A worker of a queue: each record goes to one worker, which acknowledges it, retries it or gives it up. */
  shareConsumer(config: ShareConsumerConfig): ShareConsumer {
    return createShareConsumer(this.context, config);
  }

  admin(config: AdminConfig = {}): Admin {
    return createAdmin(this.context, config);
  }
}
