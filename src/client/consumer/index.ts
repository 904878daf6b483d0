/** Creates consumers. The Kafka client (kafka.ts) passes in its shared `ClientContext`. */
import type { ClientContext } from '../client-context.ts';
import { installGroupCodec } from '../group-codec.ts';
import type { Consumer, ConsumerConfig } from '../types/consumer.ts';
import { assembleConsumer } from './build-consumer.ts';
import { checkProtocol, groupOwnership } from './select-group-protocol.ts';
import { ManualAssignment } from './manual-assignment.ts';

export { createAssignerProtocol, PartitionAssigners } from './partition-assignors.ts';

installGroupCodec();

/** Creates a consumer, which joins a group if the config has a `groupId`. */
export function createConsumer(client: ClientContext, config: ConsumerConfig = {}): Consumer {
  checkProtocol(config);
  return assembleConsumer(client, config, (options) =>
    config.groupId === undefined ? new ManualAssignment(options) : groupOwnership(options),
  );
}
