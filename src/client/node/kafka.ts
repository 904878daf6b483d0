import { Kafka as IsomorphicKafka } from '../kafka.ts';
import type { KafkaConfig } from '../types/config.ts';
import { installCodecs } from './codecs.ts';
import { wantNativeChecksum } from './native-checksum.ts';
import { nodePlatform } from './node-platform.ts';
import { socketsWith } from './web-socket.ts';

installCodecs();

/**
 * The client. Create it with `new Kafka({ brokers: ['ws://127.0.0.1:8081'] })`, and use it like
 * kafkajs.
 */
export class Kafka extends IsomorphicKafka {
  constructor(config: KafkaConfig) {
    super(withCertificates(config), nodePlatform);
    wantNativeChecksum();
  }
}

/** Adds certificates from files. Browsers do not load this. */
function withCertificates(config: KafkaConfig): KafkaConfig {
  const { ssl } = config;
  // `null`, which untyped callers may pass, is treated as unset.
  if (!ssl || ssl === true) return config;
  return { ...config, ssl: true, createSocket: config.createSocket ?? socketsWith(ssl) };
}
