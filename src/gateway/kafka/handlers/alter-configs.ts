/**
 * AlterConfigs v0-2: replaces all configs of a topic or group. Omitted configs revert to their
 * defaults.
 */
import type { TopicConfigDecision } from '../../../cluster/local-broker.ts';
import { changeGroupConfigs } from '../../../broker/admin-operation-registry.ts';
import { BrokerError } from '../../../model/errors.ts';
import type { ConfigEntry } from '../../../model/topic-admin-types.ts';
import type { RequestBody } from '../../../protocol/kafka/api-registry.ts';
import type { Handler } from '../handler-types.ts';
import {
  changeFromNewest,
  checkAlteration,
  GROUP,
  rejectRepeats,
  rejectUnlessTopic,
} from '../configs.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';

type RequestedResource = RequestBody<'AlterConfigs'>['resources'][number];

export const alterConfigs: Handler<'AlterConfigs'> = async ({ body }, { broker, access }) => {
  const { resources, validateOnly } = body;
  const rejectRepeated = rejectRepeats(resources);
  const responses = resources.map(async (wanted) => {
    const { resourceType, resourceName } = wanted;
    try {
      checkAlteration(resourceType, access);
      rejectRepeated(resourceType, resourceName);
      if (resourceType === GROUP) {
        const change = { groupId: resourceName, changes: changesOf(wanted, []), validateOnly };
        await broker.ask(changeGroupConfigs, { ...change, replacesAll: true });
      } else {
        rejectUnlessTopic(resourceType);
        const decide: TopicConfigDecision = (before) => changesOf(wanted, before);
        await changeFromNewest(broker, resourceName, { decide, validateOnly });
      }
      return { errorCode: NO_ERROR, errorMessage: null, resourceType, resourceName };
    } catch (error) {
      return { ...kafkaError(error), resourceType, resourceName };
    }
  });
  return { responses: await Promise.all(responses) };
};

function changesOf(
  { configs }: RequestedResource,
  before: readonly ConfigEntry[],
): Record<string, string | null> {
  const own = before.filter(({ source }) => source === 'topic');
  return Object.fromEntries([
    ...own.map(({ name }) => [name, null]),
    ...configs.map(({ name, value }) => {
      if (value === null) throw new BrokerError('INVALID_REQUEST', `${name} has no value.`);
      return [name, value];
    }),
  ]);
}
