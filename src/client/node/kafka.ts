import zlib from 'node:zlib';
import { installNativeCrc32c } from '../../base/crc32c.ts';
import { Kafka as IsomorphicKafka } from '../kafka.ts';
import type { Tracer } from '../topic/tracer.ts';
import type { KafkaConfig } from '../types/config.ts';
import type { Consumer, ConsumerConfig } from '../types/consumer.ts';
import type { Producer, ProducerConfig } from '../types/producer.ts';
import type { ShareConsumer, ShareConsumerConfig } from '../types/share.ts';
import { installCodecs } from './load-compression-codecs.ts';
import { nodePlatform } from './node-platform.ts';
import { isTracing, Spans } from './spans.ts';
import { SSL } from './ssl-options.ts';
import { traceConsumer, traceHandlers, traceProducer, traceQueue, traceSender } from './tracing.ts';
import { socketsWith } from './web-socket.ts';

installCodecs();
installNativeCrc32c(zlib);

/**
 * The client. Create it with `new Kafka({ brokers: ['ws://127.0.0.1:8081'] })`, and use it like
 * kafkajs.
 */
export class Kafka extends IsomorphicKafka {
  private readonly spans: Spans | undefined;

  constructor(config: KafkaConfig) {
    super(withCertificates(config), nodePlatform);
    this.context.checker.check(SSL, config.ssl);
    this.spans =
      config.tracing === false ? undefined : new Spans(this.context.clientId, this.context.brokers);
  }

  override producer(config?: ProducerConfig): Producer {
    const producer = super.producer(config);
    return this.spans ? traceProducer(producer, this.spans) : producer;
  }

  override consumer(config?: ConsumerConfig): Consumer {
    const consumer = super.consumer(config);
    return this.spans ? traceConsumer(consumer, this.spans, config?.groupId) : consumer;
  }

  override shareConsumer(config: ShareConsumerConfig): ShareConsumer {
    const worker = super.shareConsumer(config);
    return this.spans ? traceQueue(worker, this.spans, config.groupId) : worker;
  }

  /** @internal */
  protected override tracer(): Tracer | undefined {
    const { spans } = this;
    return (
      spans && {
        sender: (sender) => traceSender(sender, spans),
        producer: (producer) => traceProducer(producer, spans),
        handlers: (run, groupId) => traceHandlers(run, spans, groupId),
        batch: (batch, groupId, handle) =>
          isTracing() ? spans.processBatch(batch, groupId, handle) : handle(),
        worker: (worker, groupId) => traceQueue(worker, spans, groupId),
      }
    );
  }
}

/** Applies the TLS options in `ssl`, such as certificates. Only the Node build supports this. */
function withCertificates(config: KafkaConfig): KafkaConfig {
  const { ssl } = config;
  // `null`, which untyped callers may pass, is treated as unset.
  if (!ssl || ssl === true) return config;
  return { ...config, ssl: true, createSocket: config.createSocket ?? socketsWith(ssl) };
}
