/**
 * Authorizes consumer group requests. If a response covers several groups or partitions, each one
 * gets its own authorization error, as in Kafka.
 */
import type {
  GroupDescription,
  GroupRequest,
  GroupRequestKind,
  GroupRequestOf,
  GroupResponseOf,
  PartitionOutcome,
} from '../../api/group/requests.ts';
import { BrokerError } from '../../model/errors.ts';
import type { TopicPartition } from '../../model/topic-partition.ts';
import type { GroupCallOptions } from '../../api/broker-api.ts';
import {
  refusalOf,
  topicOf,
  transactionalIdOf,
  type Access,
  type Resource,
} from './authorizer-types.ts';
import { withoutHiddenTopics } from './hide-unauthorized-topics.ts';
import { deadGroup } from '../../features/groups/multi-group-requests.ts';
import { keyLimitOf, topicsUsedBy } from '../../features/groups/request-key-limits.ts';

type Ask<Kind extends GroupRequestKind> = (
  request: GroupRequestOf<Kind>,
) => Promise<GroupResponseOf<Kind>>;
type Guards = {
  readonly [Kind in GroupRequestKind]: (
    access: Access,
    request: GroupRequestOf<Kind>,
    ask: Ask<Kind>,
  ) => Promise<GroupResponseOf<Kind>>;
};

/**
 * Authorizes a group request and passes it to `ask`, which handles it. `ask` is called before the
 * first await, so that requests stay in order.
 */
export async function authorizeGroupRequest<Kind extends GroupRequestKind>(
  access: Access,
  request: GroupRequestOf<Kind>,
  ask: Ask<Kind>,
): Promise<GroupResponseOf<Kind>> {
  const kind: Kind = request.kind;
  return GUARDS[kind](access, request, (allowed) => ask(withKeyLimits(access, allowed)));
}

function withKeyLimits<Request extends GroupRequest>(access: Access, request: Request): Request {
  if (access.isUnrestricted === true) return request;
  const keyLimits = new Map<string, string>();
  for (const topic of topicsUsedBy(request)) {
    const allowed = access.allowedKeys('read', topic);
    if (allowed !== undefined && access.allows('read', topicOf({ topic })))
      keyLimits.set(topic, keyLimitOf(allowed));
  }
  return keyLimits.size === 0 ? request : { ...request, keyLimits };
}

/**
 * Authorizes a request whose coordinator is on this broker. It also passes `mayDescribe` to the
 * coordinator, which uses that function to check the client's permissions whenever the client's
 * subscription regex matches a new topic.
 */
export function authorizeLocalGroupRequest<Kind extends GroupRequestKind>(
  access: Access,
  request: GroupRequestOf<Kind>,
  ask: (request: GroupRequestOf<Kind>, limits: GroupCallOptions) => Promise<GroupResponseOf<Kind>>,
): Promise<GroupResponseOf<Kind>> {
  const mayDescribe = describable(access);
  return authorizeGroupRequest(access, request, (allowed) => ask(allowed, { mayDescribe }));
}

const asMember = <Kind extends GroupRequestKind>(
  access: Access,
  request: GroupRequestOf<Kind> & { readonly groupId: string },
  ask: Ask<Kind>,
): Promise<GroupResponseOf<Kind>> => {
  access.check('read', groupOf(request.groupId));
  return ask(request);
};

const GUARDS: Guards = {
  join: asMember<'join'>,
  sync: asMember<'sync'>,
  heartbeat: asMember<'heartbeat'>,
  leave: asMember<'leave'>,
  'consumer-heartbeat': (access, request, ask) => {
    access.check('read', groupOf(request.groupId));
    for (const topic of request.topics ?? []) access.check('describe', topicOf({ topic }));
    return ask(request);
  },
  'commit-offsets': async (access, request, ask) => {
    if (request.transaction) access.check('write', transactionalIdOf(request.transaction));
    access.check('read', groupOf(request.groupId));
    const { allowed, refused } = readable(access, request.offsets);
    if (refused.length === 0) return ask(request);
    const requested =
      allowed.length === 0 ? undefined : await ask({ ...request, offsets: allowed });
    return { kind: request.kind, partitions: [...(requested?.partitions ?? []), ...refused] };
  },
  'fetch-offsets': async (access, request, ask) => {
    access.check('describe', groupOf(request.groupId));
    for (const tp of request.partitions ?? []) access.check('describe', topicOf(tp));
    const { offsets, ...response } = await ask(request);
    return { ...response, offsets: offsets.filter((tp) => access.allows('describe', topicOf(tp))) };
  },
  'delete-offsets': async (access, request, ask) => {
    access.check('delete', groupOf(request.groupId));
    const { allowed, refused } = readable(access, request.partitions);
    const { partitions, ...response } = await ask({ ...request, partitions: allowed });
    return { ...response, partitions: [...partitions, ...refused] };
  },
  inspect: async (access, request, ask) => {
    access.check('describe', groupOf(request.groupId));
    const { partitions, members, ...response } = await ask(request);
    const isShown = describable(access);
    return {
      ...response,
      members: members.map((member) => ({ ...member, topics: member.topics.filter(isShown) })),
      partitions: partitions.filter(({ topic }) => isShown(topic)),
    };
  },
  share: (access, request) => {
    access.check('read', groupOf(request.groupId));
    throw new BrokerError('INVALID_REQUEST', 'Only brokers send this request.');
  },
  'client-gone': (access, request) => {
    access.check('read', groupOf(request.groupId));
    throw new BrokerError('INVALID_REQUEST', 'Only brokers can report a disconnected client.');
  },
  list: async (access, request, ask) => {
    access.checkCurrent?.();
    const { groups, ...response } = await ask(request);
    const { topic } = request;
    const isHidden = topic !== undefined && !access.allows('describe', topicOf({ topic }));
    if (isHidden) return { ...response, groups: [] };
    if (access.allows('describe', { kind: 'cluster' })) return { ...response, groups };
    const shown = groups.filter(({ groupId }) => access.allows('describe', groupOf(groupId)));
    return { ...response, groups: shown };
  },
  describe: async (access, request, ask) => {
    const { allowed, refused } = oneByOne(access, request);
    const { groups } =
      allowed.length === 0 ? NO_GROUPS : await ask({ ...request, groupIds: allowed });
    const visible = (group: GroupDescription): GroupDescription =>
      access.isUnrestricted === true ? group : withoutHiddenTopics(group, describable(access));
    const found = new Map(groups.map((group) => [group.groupId, visible(group)]));
    const shown = request.groupIds.map((id) => found.get(id) ?? deadGroup(id, refused.get(id)));
    return { kind: request.kind, groups: shown };
  },
  delete: async (access, request, ask) => {
    const { allowed, refused } = oneByOne(access, request);
    const { groups } =
      allowed.length === 0 ? NO_GROUPS : await ask({ ...request, groupIds: allowed });
    const reported = Array.from(refused, ([groupId, { errorName }]) => ({
      groupId,
      error: errorName,
    }));
    return { kind: request.kind, groups: [...groups, ...reported] };
  },
};

const NO_GROUPS = { groups: [] };

function describable(access: Access): (topic: string) => boolean {
  return (topic) => access.allows('describe', topicOf({ topic }));
}

function groupOf(name: string): Resource {
  return { kind: 'group', name };
}

function oneByOne(
  access: Access,
  { kind, groupIds }: GroupRequestOf<'describe' | 'delete'>,
): { allowed: string[]; refused: Map<string, BrokerError> } {
  const refused = new Map<string, BrokerError>();
  for (const groupId of groupIds) {
    const rejection = refusalOf(access, kind, groupOf(groupId));
    if (rejection !== undefined) refused.set(groupId, rejection);
  }
  return { allowed: groupIds.filter((groupId) => !refused.has(groupId)), refused };
}

function readable<Requested extends TopicPartition>(
  access: Access,
  partitions: readonly Requested[],
): { allowed: Requested[]; refused: PartitionOutcome[] } {
  const allowed: Requested[] = [];
  const refused: PartitionOutcome[] = [];
  for (const tp of partitions) {
    const rejection = refusalOf(access, 'read', topicOf(tp));
    if (rejection === undefined) allowed.push(tp);
    else refused.push({ topic: tp.topic, partition: tp.partition, error: rejection.errorName });
  }
  return { allowed, refused };
}
