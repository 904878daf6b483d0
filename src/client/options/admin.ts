/** The options of the admin client. */
import { decisive, flag, knownOptions, PLAIN } from '../../model/option-checker.ts';
import type {
  AclFilter,
  Admin,
  AdminConfig,
  IResourceConfig,
  ITopicConfig,
  ITopicPartitionConfig,
  ResourceConfigQuery,
} from '../types/admin.ts';
import { RETRY } from './client.ts';
import { POSITION } from './consumer.ts';

export const ADMIN = knownOptions<AdminConfig>('admin()', { retry: RETRY });

/** The methods that take an object of options. */
export type AdminCall = {
  [Name in keyof Admin]: [Options<Name>] extends [never] ? never : Name;
}[keyof Admin];
type Options<Name extends keyof Admin> = Admin[Name] extends (...all: infer All) => unknown
  ? Exclude<Extract<All[0], object>, unknown[]>
  : never;
type Rules<Name extends AdminCall> = Parameters<typeof knownOptions<Options<Name>>>[1];

const DRY_RUN = /^(?:dryrun|validateonly)$/;
const VALIDATE_ONLY = flag(false, DRY_RUN);
const SET_OFFSETS = { groupId: PLAIN, topic: PLAIN, partitions: PLAIN };
const DEAD_LETTER_GROUP = { groupId: PLAIN, deadLetterTopic: decisive(/^(?:parkin|dlq)$/) };
const RESET_OFFSETS = {
  groupId: PLAIN,
  topic: PLAIN,
  earliest: flag(false, /^(?:frombeginning|toearliest|to)$/),
};

const TOPIC = knownOptions<ITopicConfig>('A topic', {
  topic: PLAIN,
  numPartitions: PLAIN,
  replicationFactor: PLAIN,
  replicaAssignment: PLAIN,
  configEntries: PLAIN,
});
const PARTITIONS = knownOptions<ITopicPartitionConfig>('An entry of topicPartitions', {
  topic: PLAIN,
  count: PLAIN,
  assignments: PLAIN,
});
const RESOURCE = knownOptions<ResourceConfigQuery | IResourceConfig>('A resource', {
  type: PLAIN,
  name: PLAIN,
  configNames: PLAIN,
  configEntries: PLAIN,
});

/** A filter without one of the first three matches every value, so a misspelling would delete more. */
const ACL_FIELDS = {
  resourceName: decisive(/^(?:name|topic)$/),
  principal: decisive(/^(?:user|principle)$/),
  host: decisive(),
  resourceType: PLAIN,
  resourcePatternType: PLAIN,
  operation: PLAIN,
  permissionType: PLAIN,
};
const ACLS = { fields: knownOptions<AclFilter>('An ACL', ACL_FIELDS) };

const RULES: { readonly [Name in AdminCall]: Rules<Name> } = {
  connect: { signal: PLAIN },
  createTopics: {
    topics: { fields: TOPIC },
    validateOnly: VALIDATE_ONLY,
    waitForLeaders: PLAIN,
    timeout: PLAIN,
  },
  deleteTopics: { topics: PLAIN, timeout: PLAIN },
  createPartitions: {
    topicPartitions: { fields: PARTITIONS },
    validateOnly: VALIDATE_ONLY,
    timeout: PLAIN,
  },
  fetchTopicMetadata: { topics: PLAIN },
  describeConfigs: { resources: { fields: RESOURCE }, includeSynonyms: PLAIN },
  alterConfigs: { resources: { fields: RESOURCE }, validateOnly: VALIDATE_ONLY },
  fetchOffsets: { groupId: PLAIN, topics: PLAIN, resolveOffsets: { isFlag: true } },
  setOffsets: SET_OFFSETS,
  resetOffsets: RESET_OFFSETS,
  deleteTopicRecords: { topic: PLAIN, partitions: PLAIN },
  alterPartitionReassignments: { topics: PLAIN, timeout: PLAIN },
  listPartitionReassignments: { topics: PLAIN, timeout: PLAIN },
  createAcls: { acl: ACLS },
  describeAcls: ACL_FIELDS,
  deleteAcls: { filters: ACLS },
  fetchShareGroupOffsets: { groupId: PLAIN, withRecords: PLAIN },
  setShareGroupOffsets: SET_OFFSETS,
  resetShareGroupOffsets: RESET_OFFSETS,
  deleteShareGroupOffsets: { groupId: PLAIN, topics: PLAIN },
  listDeadLetters: { ...DEAD_LETTER_GROUP, withRecords: { isFlag: true } },
  retryDeadLetters: {
    ...DEAD_LETTER_GROUP,
    ids: decisive(/^id$/),
    trustCopies: { isFlag: true },
    appendToSource: { isFlag: true },
  },
  deleteDeadLetters: { ...DEAD_LETTER_GROUP, ids: decisive(/^id$/) },
};

const NO_DRY_RUN = [DRY_RUN, 'this call has no dry run'] as const;
const NO_FILTER = [
  /^(?:topics?|partitions?|offsets?|keys?|since|limit)$/,
  'select them with ids',
] as const;
const PARTITION = /^partitions?$/;
/** Without these, a call would change more than the caller selected. */
const UNSUPPORTED: Partial<Record<AdminCall, (readonly [RegExp, string])[]>> = {
  resetOffsets: [POSITION, PARTITION].map((names) => [names, 'use setOffsets()']),
  resetShareGroupOffsets: [POSITION, PARTITION].map((names) => [
    names,
    'use setShareGroupOffsets()',
  ]),
  deleteShareGroupOffsets: [[PARTITION, 'it deletes the offsets of whole topics']],
  retryDeadLetters: [NO_FILTER],
  deleteDeadLetters: [NO_FILTER],
};

export const ADMIN_CALLS = (Object.keys(RULES) as AdminCall[]).map((name) => {
  const unsupported = [NO_DRY_RUN, ...(UNSUPPORTED[name] ?? [])];
  const rules = RULES[name] as Parameters<typeof knownOptions<Record<string, unknown>>>[1];
  return {
    name,
    known: knownOptions<Record<string, unknown>>(`${name}()`, rules, { unsupported }),
  };
});
