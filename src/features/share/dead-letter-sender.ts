/**
 * Produces a batch of dead letters to the dead-letter topic. This write is not subject to a
 * client's ACLs, so the topic must explicitly allow it with `errors.deadletterqueue.group.enable`.
 */
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { topicConfigOf } from '../../metadata/topic-configs.ts';
import { BrokerError } from '../../model/errors.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import { createDeadLetterTopic, deadLetterTopicConfigs } from '../../model/dead-letter-topic.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import type { ErrorDetail } from '../../model/problem.ts';

export interface DeadLetterSenderModules {
  readonly config: BrokerConfig;
  readonly image: () => MetadataImage;
  readonly broker: () => Pick<BrokerApi, 'produce' | 'createTopic'>;
}

const ENABLE = 'errors.deadletterqueue.group.enable';
const PRODUCE_MS_MAX = 10_000;

export async function sendDeadLetters(
  { config, image, broker }: DeadLetterSenderModules,
  name: string,
  { from, records }: { readonly from: TopicPartition; readonly records: Uint8Array },
): Promise<void> {
  if (image().topic(name) === undefined && config.errorsDeadletterqueueAutoCreateTopicsEnable) {
    const { maxMessageBytes } = topicConfigOf(
      image().topic(from.topic)?.configs ?? new Map(),
      config,
    );
    await broker().createTopic({ name, configs: deadLetterTopicConfigs(maxMessageBytes) });
  }
  const topic = image().topic(name);
  if (topic === undefined) {
    throw new BrokerError(
      'UNKNOWN_TOPIC_OR_PARTITION',
      refusal(`There is no topic ${name}; create it`, createDeadLetterTopic(name)),
    );
  }
  if (!topicConfigOf(topic.configs, config).errorsDeadletterqueueGroupEnable) {
    throw new BrokerError(
      'POLICY_VIOLATION',
      refusal(
        `The topic ${name} does not accept dead letters; enable them with`,
        `npx flotilla topic config ${name} --set ${ENABLE}=true`,
      ),
    );
  }
  if (name === from.topic) {
    throw new BrokerError(
      'POLICY_VIOLATION',
      `The group reads ${name} itself, so it would get them again; give it another errors.deadletterqueue.topic.name.`,
    );
  }
  const partition = from.partition % topic.partitions.length;
  await broker().produce({ topic: name, partition, acks: -1, records, timeoutMs: PRODUCE_MS_MAX });
}

function refusal(text: string, command: string): ErrorDetail {
  return { reason: 'dead-letters-refused', message: `${text}: ${command}`, next: command };
}
