/**
 * IncrementalAlterConfigs v0-1: changes individual configs of a topic or group, or this broker's
 * replication throttles.
 */
import type { TopicConfigDecision } from '../../../cluster/local-broker.ts';
import { changeGroupConfigs } from '../../../broker/admin-operation-registry.ts';
import { isGroupConfig } from '../../../metadata/group-configs.ts';
import { isTopicConfig } from '../../../metadata/topic-configs.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { ConfigEntry } from '../../../model/topic-admin-types.ts';
import type { RequestBody } from '../../../protocol/kafka/api-registry.ts';
import type { Handler } from '../handler-types.ts';
import {
  changeFromNewest,
  checkAlteration,
  checkOwnName,
  GROUP,
  LISTS,
  rejectRepeats,
  rejectUnlessTopic,
} from '../configs.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';
import { isNamedTwice } from '../deduplicate-topic-names.ts';
import { areThrottles, changeThrottles } from '../replication-throttle-configs.ts';

type Change = RequestBody<'IncrementalAlterConfigs'>['resources'][number]['configs'][number];

const SET = 0;
const DELETE = 1;
const APPEND = 2;
const SUBTRACT = 3;

export const incrementalAlterConfigs: Handler<'IncrementalAlterConfigs'> = async (
  { body },
  { broker, access },
) => {
  const { resources, validateOnly } = body;
  const rejectRepeated = rejectRepeats(resources);
  const responses = resources.map(async ({ resourceType, resourceName, configs }) => {
    const done = { errorCode: NO_ERROR, errorMessage: null, resourceType, resourceName };
    try {
      checkAlteration(resourceType, access);
      rejectRepeated(resourceType, resourceName);
      if (areThrottles(resourceType, configs)) {
        await checkOwnName(resourceName, broker);
        await changeThrottles(changesOf(configs, {}), broker, { validateOnly });
        return done;
      }
      if (resourceType === GROUP) {
        const changes = withoutUnknownDeletes(changesOf(configs, {}), isGroupConfig);
        await broker.ask(changeGroupConfigs, { groupId: resourceName, changes, validateOnly });
        return done;
      }
      rejectUnlessTopic(resourceType);
      if (configs.some(({ configOperation: operation }) => operation >= APPEND)) {
        const decide: TopicConfigDecision = (before) =>
          withoutUnknownDeletes(changesOf(configs, listsIn(before)), isTopicConfig);
        await changeFromNewest(broker, resourceName, { decide, validateOnly });
        return done;
      }
      const changes = withoutUnknownDeletes(changesOf(configs, {}), isTopicConfig);
      if (validateOnly) broker.own.checkTopicConfig(resourceName, changes);
      else await broker.alterTopicConfig(resourceName, changes);
      return done;
    } catch (error) {
      return { ...kafkaError(error), resourceType, resourceName };
    }
  });
  return { responses: await Promise.all(responses) };
};

type Lists = Readonly<Record<string, readonly string[]>>;

function listsIn(entries: readonly ConfigEntry[]): Lists {
  const lists = entries.filter(({ name }) => LISTS.has(name));
  return Object.fromEntries(lists.map(({ name, value }) => [name, itemsOf(value)]));
}

function itemsOf(value: string): string[] {
  return value.split(',').filter((item) => item !== '');
}

function changesOf(configs: readonly Change[], before: Lists): Record<string, string | null> {
  const isTwice = isNamedTwice(configs.map(({ name }) => name));
  return Object.fromEntries(
    configs.map(({ name, configOperation, value }) => {
      if (isTwice(name))
        throw new BrokerError('INVALID_REQUEST', `${name} appears twice in the request.`);
      return [name, changedValue(configOperation, { name, value, before: before[name] })];
    }),
  );
}

/**
 * As in Kafka, deleting an unknown config does nothing. MirrorMaker relies on this: it deletes
 * every config that has its default value in the source cluster.
 */
function withoutUnknownDeletes(
  changes: Record<string, string | null>,
  isKnown: (name: string) => boolean,
): Record<string, string | null> {
  return Object.fromEntries(
    Object.entries(changes).filter(([name, value]) => value !== null || isKnown(name)),
  );
}

interface Changed {
  readonly name: string;
  readonly value: string | null;
  readonly before: readonly string[] | undefined;
}

function changedValue(operation: number, { name, value, before }: Changed): string | null {
  if (operation === DELETE) return null;
  if (value === null) throw new BrokerError('INVALID_REQUEST', `${name} has no value.`);
  if (operation === SET) return value;
  if (before === undefined || operation > SUBTRACT) {
    throw new BrokerError('INVALID_CONFIG', `${name} is not a list; set its whole value instead.`);
  }
  const items = itemsOf(value);
  const others = before.filter((item) => !items.includes(item));
  return (operation === APPEND ? [...others, ...items] : others).join(',');
}
