/** Finds the dead-letter topic of a group. Dead letters outlive their group, so it need not exist. */
import type { BrokerApi } from '../../api/broker-api.ts';
import type { DeadLetterSource } from '../../api/views/dead-letter-count.ts';
import { BrokerError } from '../../model/errors.ts';
import type { GroupConfigEntry } from '../../model/group-configs.ts';
import { topicNameFault } from '../../model/topic-partition.ts';
import { parkedTopicOf } from '../consumer/retries/retry-headers.ts';
import type { GroupType } from './formats.ts';
import { listDeadLetters } from './list-dead-letters.ts';
import { partitionCountOf, type Reader, type ScanOptions } from './scan-partition-records.ts';
import { itemError } from '../../api/group/item-error.ts';

interface Lookup extends Pick<ScanOptions, 'decompress'> {
  readonly groupId: string;
  /** The topic that the user named, if any. */
  readonly topic: string | undefined;
  readonly groupConfigs: () => Promise<readonly GroupConfigEntry[]>;
}

/** The group has no dead-letter topic. `groupType` is undefined if there is no such group. */
interface NoTopic {
  readonly topic: undefined;
  readonly groupType: GroupType | undefined;
}

export async function findDeadLetterTopic(
  broker: Reader & Pick<BrokerApi, 'group'>,
  { groupId, topic, groupConfigs, decompress }: Lookup,
): Promise<DeadLetterSource | NoTopic> {
  const { groupType, failure } = await describe(broker, groupId);
  if (topic !== undefined) {
    if (groupType !== undefined) return { groupId, groupType, topic };
    const share = { groupId, groupType: 'share', topic } as const;
    const letters = await listDeadLetters(broker, { ...share, decompress });
    return letters.length > 0 ? share : { groupId, groupType: 'consumer', topic };
  }
  if (groupType !== 'consumer') {
    const entries = await groupConfigs();
    const set = entries.find(({ name }) => name === 'errors.deadletterqueue.topic.name')?.value;
    if (set) return { groupId, groupType: 'share', topic: set };
  }
  if (failure !== undefined) throw failure;
  const parked = parkedTopicOf(groupId);
  if (groupType === 'share' || !(await exists(broker, parked))) return { topic, groupType };
  return { groupId, groupType: 'consumer', topic: parked };
}

/** Dead letters stay readable if the user may not describe the group, or its coordinator is down. */
async function describe(
  broker: Pick<BrokerApi, 'group'>,
  groupId: string,
): Promise<{ groupType?: GroupType; failure?: Error }> {
  try {
    const [group] = (await broker.group({ kind: 'describe', groupIds: [groupId] })).groups;
    if (group?.error !== undefined) return { failure: itemError(group.error, 'describe', groupId) };
    if (group === undefined || group.state === 'Dead') return {};
    return { groupType: group.type === 'share' ? 'share' : 'consumer' };
  } catch (error) {
    if (error instanceof BrokerError) return { failure: error };
    throw error;
  }
}

async function exists(broker: Reader, topic: string): Promise<boolean> {
  if (topicNameFault(topic) !== undefined) return false;
  try {
    return (await partitionCountOf(broker, topic)) > 0;
  } catch (error) {
    if (error instanceof BrokerError && error.errorName === 'UNKNOWN_TOPIC_OR_PARTITION')
      return false;
    throw error;
  }
}
