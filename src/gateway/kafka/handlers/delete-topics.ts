/** DeleteTopics v1-6: by name, and from v6 also by id. */
import { BrokerError } from '../../../model/errors.ts';
import type { RequestBody, ResponseDraft } from '../../../protocol/kafka/api-registry.ts';
import type { CallContext, Handler } from '../handler-types.ts';
import { kafkaError, NO_ERROR } from '../error-codes.ts';
import { isNamedTwice, onceEach } from '../deduplicate-topic-names.ts';
import { isNameHidden, NO_ID, unknownTopicId, withoutName } from '../topic-ids.ts';

type RequestedTopic = RequestBody<'DeleteTopics'>['topics'][number];
type Deleted = ResponseDraft<'DeleteTopics'>['responses'][number];

export const deleteTopics: Handler<'DeleteTopics'> = async ({ version, body }, at) => {
  const wanted =
    version < 6 ? body.topicNames.map((name) => ({ name, topicId: NO_ID })) : body.topics;
  const isTwice = isNamedTwice(wanted.flatMap(({ name }) => name ?? []));
  const deleted = onceEach(wanted).map((one) =>
    remove(one, at, one.name !== null && isTwice(one.name)),
  );
  return { responses: await Promise.all(deleted) };
};

async function remove(
  { name, topicId }: RequestedTopic,
  { broker, access }: CallContext,
  isTwice: boolean,
): Promise<Deleted> {
  const found = name ?? broker.own.topicName(topicId) ?? null;
  try {
    if (isTwice) throw new BrokerError('INVALID_REQUEST', `${name} appears twice in the request.`);
    if ((name === null) === (topicId === NO_ID)) {
      throw new BrokerError('INVALID_REQUEST', 'Specify either the name or the id of the topic.');
    }
    if (found === null) throw unknownTopicId();
    const [described] = await broker.describeTopics([found]);
    await broker.deleteTopic(found);
    return { name: found, topicId: described?.topicId ?? topicId, errorCode: NO_ERROR };
  } catch (error) {
    const shown = name ?? (found === null || isNameHidden(found, access) ? null : found);
    return {
      name: shown,
      topicId,
      ...kafkaError(withoutName(error, found ?? undefined, access)),
    };
  }
}
