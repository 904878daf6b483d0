/**
 * Bounds what the lists of a request expand to, before its handler sees them. Repeated entries are
 * merged, a request with too many entries is refused, and a long list is handled in slices, with a
 * turn of the event loop between them.
 */
import type { BrokerError } from '../../model/errors.ts';
import { ENTRIES_MAX, entriesIn, tooManyEntries } from '../../model/list-limits.ts';
import type { ApiName, RequestBody, ResponseBody } from '../../protocol/kafka/api-registry.ts';
import type { Struct } from '../../protocol/kafka/compile.ts';
import type { KafkaRequest } from '../../protocol/kafka/frames.ts';

/** The most entries of a request that is handled in slices. */
const SLICED_ENTRIES_MAX = 100_000;
const SLICE_ENTRIES = 500;

interface Rule<List = string, Results = string> {
  /**
   * What happens to entries that name the same thing. `merged`: they get one response. `rejected`:
   * the handler fails them, as Kafka does, so it is given two. By default, each gets its response.
   */
  readonly repeats?: 'merged' | 'rejected';
  /** The lists whose entries are independent of each other, and where the response has their results. */
  readonly slices?: readonly [lists: readonly List[], results: Results];
  /** A lower limit on the sliced list itself, if even a missing name in it is costly. */
  readonly namesMax?: number;
}

/** The request takes effect as a whole, or its lists are only filters. */
const WHOLE = {};
const MERGED = { repeats: 'merged' } as const;
/** The controller makes one change per Raft tick, so 10,000 take minutes. */
const CHANGES = { repeats: 'rejected', namesMax: 10_000 } as const;

const RULES: {
  readonly [Name in ApiName]: Rule<keyof RequestBody<Name>, keyof ResponseBody<Name>>;
} = {
  Metadata: MERGED,
  DescribeTopicPartitions: MERGED,
  DescribeLogDirs: MERGED,
  DescribeQuorum: MERGED,
  ListPartitionReassignments: MERGED,
  OffsetDelete: MERGED,
  DeleteShareGroupOffsets: MERGED,

  FindCoordinator: { ...MERGED, slices: [['coordinatorKeys'], 'coordinators'] },
  ListOffsets: { ...MERGED, slices: [['topics'], 'topics'] },
  OffsetForLeaderEpoch: { ...MERGED, slices: [['topics'], 'topics'] },
  DeleteRecords: { ...MERGED, slices: [['topics'], 'topics'] },
  DescribeProducers: { ...MERGED, slices: [['topics'], 'topics'] },
  ElectLeaders: { ...MERGED, slices: [['topicPartitions'], 'replicaElectionResults'] },
  OffsetFetch: { ...MERGED, slices: [['groups'], 'groups'] },
  DescribeGroups: { ...MERGED, slices: [['groups'], 'groups'] },
  ConsumerGroupDescribe: { ...MERGED, slices: [['groupIds'], 'groups'] },
  ShareGroupDescribe: { ...MERGED, slices: [['groupIds'], 'groups'] },
  DescribeShareGroupOffsets: { ...MERGED, slices: [['groups'], 'groups'] },
  DeleteGroups: { ...MERGED, slices: [['groupsNames'], 'results'] },
  DescribeTransactions: { ...MERGED, slices: [['transactionalIds'], 'transactionStates'] },
  WriteTxnMarkers: { ...MERGED, slices: [['markers'], 'markers'] },
  DescribeConfigs: { ...MERGED, slices: [['resources'], 'results'], namesMax: ENTRIES_MAX },

  CreateTopics: { ...CHANGES, slices: [['topics'], 'topics'] },
  DeleteTopics: { ...CHANGES, slices: [['topics', 'topicNames'], 'responses'] },
  CreatePartitions: { ...CHANGES, slices: [['topics'], 'results'] },
  AlterConfigs: { ...CHANGES, slices: [['resources'], 'responses'] },
  IncrementalAlterConfigs: { ...CHANGES, slices: [['resources'], 'responses'] },

  // Clients match these results to the entries by position.
  CreateAcls: { slices: [['creations'], 'results'] },
  DeleteAcls: WHOLE,
  AddPartitionsToTxn: { slices: [['transactions'], 'resultsByTransaction'] },

  Produce: WHOLE,
  Fetch: WHOLE,
  ShareFetch: WHOLE,
  ShareAcknowledge: WHOLE,
  OffsetCommit: WHOLE,
  TxnOffsetCommit: WHOLE,
  AlterShareGroupOffsets: WHOLE,
  JoinGroup: WHOLE,
  SyncGroup: WHOLE,
  LeaveGroup: WHOLE,
  ConsumerGroupHeartbeat: WHOLE,
  ShareGroupHeartbeat: WHOLE,
  AlterPartitionReassignments: WHOLE,
  AlterClientQuotas: WHOLE,
  AlterUserScramCredentials: WHOLE,
  DescribeUserScramCredentials: WHOLE,
  DescribeClientQuotas: WHOLE,
  ListConfigResources: WHOLE,
  ListGroups: WHOLE,
  ListTransactions: WHOLE,
  AddRaftVoter: WHOLE,

  // These have no list.
  ApiVersions: WHOLE,
  SaslHandshake: WHOLE,
  SaslAuthenticate: WHOLE,
  Heartbeat: WHOLE,
  InitProducerId: WHOLE,
  AddOffsetsToTxn: WHOLE,
  EndTxn: WHOLE,
  DescribeAcls: WHOLE,
  DescribeCluster: WHOLE,
  UnregisterBroker: WHOLE,
  RemoveRaftVoter: WHOLE,
};

export type RequestPlan =
  | { readonly kind: 'whole'; readonly request: KafkaRequest }
  | { readonly kind: 'refused'; readonly request: KafkaRequest; readonly error: BrokerError }
  | {
      readonly kind: 'sliced';
      readonly request: KafkaRequest;
      readonly slices: readonly KafkaRequest[];
      /** The list of the response to which each slice adds. */
      readonly results: string;
    };

/** True if planning and handling the request may take several turns of the event loop. */
export function isLongRequest({ name, body }: KafkaRequest): boolean {
  return RULES[name] !== WHOLE && entriesIn(body) > SLICE_ENTRIES;
}

export function planRequest(decoded: KafkaRequest): RequestPlan {
  const { repeats, slices, namesMax = Infinity }: Rule = RULES[decoded.name];
  const body: Struct = repeats ? withoutRepeats(decoded.body, repeats) : decoded.body;
  const request = repeats ? ({ ...decoded, body } as KafkaRequest) : decoded;
  const entries = entriesIn(body);
  if (entries <= SLICE_ENTRIES) return { kind: 'whole', request };
  const refused = (count: number, countMax: number): RequestPlan => ({
    kind: 'refused',
    request,
    error: tooManyEntries(count, countMax),
  });
  const list = slices?.[0].find((name) => entriesIn(body[name]) > 0);
  const most = list === undefined ? ENTRIES_MAX : SLICED_ENTRIES_MAX;
  if (entries > most) return refused(entries, most);
  if (list === undefined) return { kind: 'whole', request };
  const named = body[list] as readonly unknown[];
  if (named.length > namesMax) return refused(named.length, namesMax);
  const parts = slicesOf(named, repeats === 'rejected');
  // One topic or group is never split, because clients expect it once in the response.
  const longest = parts.reduce((max, part) => Math.max(max, entriesIn(part)), 0);
  if (longest > ENTRIES_MAX) return refused(longest, ENTRIES_MAX);
  const sliceOf = (part: unknown) => ({ ...request, body: { ...body, [list]: part } });
  return {
    kind: 'sliced',
    request,
    slices: parts.map(sliceOf) as KafkaRequest[],
    results: slices![1],
  };
}

function slicesOf(list: readonly unknown[], keepsPairs: boolean): unknown[][] {
  const slices: unknown[][] = [];
  let entries = Infinity;
  for (const [at, entry] of list.entries()) {
    const size = 1 + entriesIn(entry);
    const isFull = entries + size > SLICE_ENTRIES;
    if (isFull && !(keepsPairs && at > 0 && nameOf(entry) === nameOf(list[at - 1]))) {
      slices.push([]);
      entries = 0;
    }
    slices.at(-1)!.push(entry);
    entries += size;
  }
  return slices;
}

function withoutRepeats(struct: Struct, repeats: NonNullable<Rule['repeats']>): Struct {
  let result = struct;
  for (const field in struct) {
    const list = struct[field];
    if (!Array.isArray(list) || list.length === 0) continue;
    if (list.length === 1 && entriesIn(list) === 1) continue;
    result = { ...result, [field]: repeats === 'merged' ? merged(list) : inPairs(list) };
  }
  return result;
}

function merged(list: readonly unknown[]): unknown[] {
  if (typeof list[0] !== 'object') return [...new Set(list)];
  return byName(list as Struct[]).map((same) => withoutRepeats(union(same), 'merged'));
}

function inPairs(list: readonly unknown[]): readonly unknown[] {
  const groups = byName(list);
  return groups.length === list.length ? list : groups.flatMap((same) => same.slice(0, 2));
}

/** Joins the lists of entries with the same name. Null asks for everything, as do no config keys. */
function union(same: readonly Struct[]): Struct {
  if (same.length === 1) return same[0]!;
  const entry = { ...same[0] };
  for (const field in entry) {
    if (!Array.isArray(entry[field])) continue;
    const lists = same.map((one) => one[field] as readonly unknown[] | null);
    const isAll = lists.some((one) => !one || (field === 'configurationKeys' && one.length === 0));
    entry[field] = isAll ? null : lists.flat();
  }
  return entry;
}

function byName<Entry>(list: readonly Entry[]): Entry[][] {
  const groups = new Map<unknown, Entry[]>();
  for (const entry of list) {
    const name = nameOf(entry);
    const same = groups.get(name);
    if (same === undefined) groups.set(name, [entry]);
    else same.push(entry);
  }
  return [...groups.values()];
}

/** What an entry is about. Two entries for a partition are the same only if all their fields are. */
function nameOf(entry: unknown): unknown {
  if (typeof entry !== 'object') return entry;
  const { name, topic, topicName, groupId, topicId, resourceType, resourceName } = entry as Struct;
  if (resourceName !== undefined) return `${resourceType as number} ${resourceName as string}`;
  const named = name ?? topic ?? topicName ?? groupId;
  if (topicId !== undefined) return named || `id ${topicId as string}`;
  return (
    named ??
    Object.values(entry as Struct)
      .filter((value) => typeof value !== 'object')
      .join()
  );
}
