/**
 * Authorizes changes to a group's dead letter settings. The broker copies records to the dead
 * letter topic with its own permissions, which a client could use to bypass its ACLs. So the client
 * needs permission to read the group's topics and to write to the dead letter topic.
 */
import { readSetting } from '../../config/setting-definition.ts';
import { GROUP_SETTINGS } from '../../metadata/group-configs.ts';
import { BrokerError } from '../../model/errors.ts';
import type { BrokerApi, ShareApi } from '../../api/broker-api.ts';
import { groupConfigs } from '../admin-operations/describe-group-configs.ts';
import type { GroupConfigsChange } from '../admin-operations/group-configs.ts';
import type { Access } from './authorizer-types.ts';
import { checkWholeWrite, mayReadWhole } from './authorize-keys.ts';

type Broker = Pick<BrokerApi, 'ask' | 'describeTopics'> & Partial<ShareApi>;

const TOPIC_NAME = 'errors.deadletterqueue.topic.name';
const COPY = 'errors.deadletterqueue.copy.record.enable';

/**
 * Throws a BrokerError if the client is not allowed to make this change. Pass the broker's internal
 * API as `broker`, because the lookups here must not be limited by the client's permissions.
 */
export async function checkDeadLetterChange(
  access: Access,
  broker: Broker,
  { groupId, changes }: GroupConfigsChange,
): Promise<void> {
  const [wantedTopic, wantedCopy] = [changes[TOPIC_NAME], changes[COPY]];
  if (access.isUnrestricted === true || (wantedTopic ?? wantedCopy ?? null) === null) return;
  const entries = await broker.ask(groupConfigs, { groupId });
  const current = (name: string) => valueOf(name, entries.find((one) => one.name === name)?.value);
  const topic = wantedTopic === undefined ? current(TOPIC_NAME) : valueOf(TOPIC_NAME, wantedTopic);
  const startsCopying = valueOf(COPY, wantedCopy) === true && current(COPY) !== true;
  const hasTopic = typeof topic === 'string' && topic !== '';
  // Check permissions only if the request sets a new dead letter topic or turns on record copying.
  //
  // A request that turns on copying is checked even if it also clears the topic. Otherwise a client
  // could bypass the check with two concurrent requests. The first turns on copying and clears the
  // topic. The second sets the same topic as before, so it appears to change nothing. Together,
  // they would leave copying on for that topic.
  if (!startsCopying && (!hasTopic || topic === current(TOPIC_NAME))) return;

  if (hasTopic) await checkDestination(access, broker, topic);
  if ((await topicsOfGroup(broker, groupId)).every((one) => mayReadWhole(access, one))) return;
  // The error does not name the topics, because the client might lack permission to see them.
  throw new BrokerError(
    'TOPIC_AUTHORIZATION_FAILED',
    `Dead letters contain the records of group "${groupId}", so changing where they go needs read permission on all topics of the group.`,
  );
}

async function checkDestination(access: Access, broker: Broker, topic: string): Promise<void> {
  checkWholeWrite(access, { topic });
  // With errors.deadletterqueue.auto.create.topics.enable, the broker would create a missing topic,
  // so the client also needs permission to create it.
  const [described] = await broker.describeTopics([topic]);
  if (described?.error !== undefined && !access.allows('create', { kind: 'cluster' })) {
    access.check('create', { kind: 'topic', name: topic });
  }
}

/**
 * Parses a setting exactly as the broker does when it applies the setting. Otherwise a client could
 * bypass the permission check by varying the whitespace or letter case. Returns undefined if the
 * value is unset or invalid.
 */
function valueOf(name: string, text: string | null | undefined): unknown {
  if (text === null || text === undefined) return undefined;
  const read = readSetting(GROUP_SETTINGS[name]!.schema, text);
  return read.kind === 'value' ? read.value : undefined;
}

/** The topics in which the group has offsets, and those that its members subscribe to. */
async function topicsOfGroup(broker: Broker, groupId: string): Promise<{ topic: string }[]> {
  if (broker.share === undefined) return [];
  try {
    const { members } = await broker.share<'describe'>({ kind: 'describe', groupId });
    const { partitions } = await broker.share<'offsets'>({ kind: 'offsets', groupId });
    const names = [...members.flatMap(({ topics }) => topics), ...partitions.map((tp) => tp.topic)];
    return Array.from(new Set(names), (topic) => ({ topic }));
  } catch (error) {
    if (error instanceof BrokerError && error.errorName === 'GROUP_ID_NOT_FOUND') return [];
    throw error;
  }
}
