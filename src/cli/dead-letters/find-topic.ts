import type { BrokerApi } from '../../api/broker-api.ts';
import type { DeadLetterSource } from '../../api/views/dead-letter-count.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { groupConfigs } from '../../broker/admin-operations/describe-group-configs.ts';
import { parkedTopicOf } from '../../client/consumer/retries/retry-headers.ts';
import { findDeadLetterTopic } from '../../client/dead-letters/find-topic.ts';
import type { DeadLetterQueue } from '../../client/dead-letters/list-dead-letters.ts';
import { decompressed as decompress } from '../batch-compression.ts';
import { CliError } from '../cli-error.ts';
import { findTopic } from '../find-topic.ts';
import { UnknownGroup } from '../group/unknown-group.ts';

export function lookUpDeadLetters(
  broker: BrokerApi,
  groupId: string,
  topic?: string,
): ReturnType<typeof findDeadLetterTopic> {
  const configs = () => broker.ask(groupConfigs, { groupId });
  return findDeadLetterTopic(broker, { groupId, topic, decompress, groupConfigs: configs });
}

/** Opens the dead-letter topic of a group, or the one that the user named. */
export async function openDeadLetters(
  broker: BrokerApi,
  groupId: string,
  topic: string | undefined,
): Promise<DeadLetterQueue & DeadLetterSource> {
  if (topic !== undefined) await findTopic(broker, topic);
  const found = await lookUpDeadLetters(broker, groupId, topic);
  if (found.topic !== undefined) return { ...found, decompress };
  if (found.groupType === undefined) throw new UnknownGroup(groupId);
  if (found.groupType === 'share') {
    throw new CliError(
      `Group "${groupId}" has no dead-letter topic, so it drops the records that it gives up on.`,
      `specify an earlier topic with --topic, or see how to create one: npx flotilla group explain ${shellOperand(groupId)}`,
    );
  }
  throw new CliError(
    `Group "${groupId}" has no dead-letter topic ${parkedTopicOf(groupId)}; consumers with retryLater create it.`,
    'if its consumers set parkIn, name that topic with --topic.',
  );
}
