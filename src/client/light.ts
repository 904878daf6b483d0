/**
 * `flotilla/client/light`: kafkajs-compatible producers and consumers, without groups or the admin
 * client.
 */
import { installBrowserCodecs } from './browser/browser-codecs.ts';
import { browserPlatform } from './browser/browser-platform.ts';
import { createGrouplessConsumer } from './consumer/create-standalone-consumer.ts';
import { KafkaCore } from './kafka-core.ts';
import { createPartitioners } from './producer/partitioners.ts';
import type { KafkaConfig } from './types/config.ts';
import type { Consumer, ConsumerConfig } from './types/consumer.ts';

installBrowserCodecs();

export class Kafka extends KafkaCore {
  constructor(config: KafkaConfig) {
    super(config, browserPlatform);
  }

  consumer(config: ConsumerConfig = {}): Consumer {
    return createGrouplessConsumer(this.context, config);
  }
}

export const Partitioners = createPartitioners(browserPlatform.random);
export * from './exports.ts';
