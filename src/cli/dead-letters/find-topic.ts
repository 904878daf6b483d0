import type { BrokerApi } from '../../api/broker-api.ts';
import type { GroupDescription } from '../../api/group/requests.ts';
import { shellOperand } from '../../base/shell-quoting.ts';
import { groupConfigs } from '../../broker/admin-operations/group-configs.ts';
import { rulesIn } from '../../broker/diagnostics/groups/describe-share-group.ts';
import { parkedTopicOf } from '../../client/consumer/retries/retry-headers.ts';
import { topicNameFault } from '../../model/topic-partition.ts';
import { CliError } from '../cli-error.ts';
import { isBrokerError } from '../connect/cluster-client.ts';
import { findTopic, UnknownTopic } from '../find-topic.ts';
import { describeGroup } from '../group/group-offsets.ts';
import { noSuchGroup } from '../group/reset-offsets.ts';
import { ConsumerGroupLetters } from './consumer-group-letters.ts';
import type { DeadLetterTopic } from './dead-letter-topic.ts';
import { ShareGroupLetters } from './share-group-letters.ts';

/**
 * Finds the dead-letter topic of a group, or opens the one that the user named. Dead letters
 * outlive their group, so the group need not exist.
 */
export async function findDeadLetterTopic(
  broker: BrokerApi,
  groupId: string,
  topic: string | undefined,
): Promise<DeadLetterTopic> {
  if (topic !== undefined) return await openNamed(broker, groupId, topic);
  const { group, failure } = await tryDescribe(broker, groupId);
  if (group === undefined || group.type === 'share') {
    const { deadLetterTopic } = rulesIn(await broker.ask(groupConfigs, { groupId }));
    if (deadLetterTopic !== undefined) {
      await findTopic(broker, deadLetterTopic);
      return new ShareGroupLetters(deadLetterTopic, groupId);
    }
  }
  if (failure !== undefined) throw failure;
  if (group?.type === 'share') {
    throw new CliError(
      `Group "${groupId}" has no dead-letter topic, so it drops the records that it gives up on.`,
      `specify an earlier topic with --topic, or see how to create one: npx flotilla group explain ${shellOperand(groupId)}`,
    );
  }
  const parked = parkedTopicOf(groupId);
  if (await exists(broker, parked)) return new ConsumerGroupLetters(parked, groupId);
  if (group === undefined) throw noSuchGroup(groupId);
  throw new CliError(
    `Group "${groupId}" has no dead-letter topic ${parked}; consumers with retryLater create it.`,
    'if its consumers set parkIn, name that topic with --topic.',
  );
}

/** If the group's type is unknown, the contents of the topic decide. */
async function openNamed(
  broker: BrokerApi,
  groupId: string,
  topic: string,
): Promise<DeadLetterTopic> {
  await findTopic(broker, topic);
  const { group } = await tryDescribe(broker, groupId);
  const share = new ShareGroupLetters(topic, groupId);
  const isShare = group ? group.type === 'share' : (await share.list(broker)).length > 0;
  return isShare ? share : new ConsumerGroupLetters(topic, groupId);
}

/** Dead letters stay readable if the user may not describe the group, or its coordinator is down. */
async function tryDescribe(
  broker: BrokerApi,
  groupId: string,
): Promise<{ group?: GroupDescription | undefined; failure?: Error }> {
  try {
    return { group: await describeGroup(broker, groupId) };
  } catch (error) {
    if (isBrokerError(error)) return { failure: error };
    throw error;
  }
}

async function exists(broker: BrokerApi, topic: string): Promise<boolean> {
  if (topicNameFault(topic) !== undefined) return false;
  try {
    await findTopic(broker, topic);
    return true;
  } catch (error) {
    if (error instanceof UnknownTopic) return false;
    throw error;
  }
}
