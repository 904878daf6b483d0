/** Creates consumers in client builds that do not include consumer group support. */
import type { ClientContext } from '../client-context.ts';
import { KafkaJSNonRetriableError } from '../errors.ts';
import type { Consumer, ConsumerConfig } from '../types/consumer.ts';
import { assembleConsumer } from './build-consumer.ts';
import { ManualAssignment } from './manual-assignment.ts';

export function createGrouplessConsumer(
  client: ClientContext,
  config: ConsumerConfig = {},
): Consumer {
  if (config.groupId !== undefined) {
    throw new KafkaJSNonRetriableError(
      'This build does not support consumer groups; use flotilla/client.',
    );
  }
  return assembleConsumer(client, config, (options) => new ManualAssignment(options));
}
