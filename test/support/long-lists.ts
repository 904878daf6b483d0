/**
 * Derives from the schemas one case for each list that a client can send: in the Kafka APIs, and in
 * the WebSocket requests with their group, share, transaction and admin messages.
 */
import protobuf from 'protobufjs';
import type { Api } from '../../src/protocol/kafka/api-definition.ts';
import { API_NAMES, APIS, type ApiName } from '../../src/protocol/kafka/api-registry.ts';
import { isWithin } from '../../src/protocol/kafka/api-version-range.ts';
import type { Fields, WireType } from '../../src/protocol/kafka/message-schema-dsl.ts';
import { uuidToText } from '../../src/base/kafka-uuid-base64url.ts';
import { ROOT } from '../tidy/sources.ts';

export const TOPIC = 'wide';
export const GROUP = 'readers';

/** `repeated` names one existing thing again and again, and `missing` a different one each time. */
export type Names = 'repeated' | 'missing';
export interface Filling {
  readonly count: number;
  readonly names: Names;
  readonly topicId: string;
}

/** What a field of each name holds, if it is not an arbitrary name, zero or false. */
const SAMPLES: readonly (readonly [field: RegExp, value: unknown])[] = [
  [/^(groups?(Ids?|sNames)?|coordinatorKeys)$/, GROUP],
  [/^(names?|topics?|(subscribedT|t)opicNames?|resourceName(Filter)?)$/, TOPIC],
  [/^principal/, 'User:ada'],
  [/^host/, '*'],
  [/^resourceType/, 2],
  [/^(resourceP|p)atternType/, 3],
  [/^(operation|permissionType)$/, 3],
  [/^(validateOnly|include.*)$/, true],
  [/^(acks|numPartitions|replicationFactor|mechanism|recordsMax|maxRecords)$/, 1],
  [/^(generationId.*|sessionEpoch|(current|committed)LeaderEpoch|timestamp|replicaId)$/, -1],
  [/(imeoutMs|[mM]axBytes|bytesMax)$/, 10_000],
  [/^entityType$/, 'user'],
  [/^protocolType$/, 'consumer'],
];
const PROTOBUF_WORDS: Readonly<Record<string, string>> = {
  resource: 'topic',
  pattern: 'literal',
  operation: 'read',
  permission: 'allow',
  mechanism: 'SCRAM-SHA-256',
};
const EMPTY = /^(memberId|groupInstanceId|instanceId|subscribedTopicRegex|serverAssignor)$/;
const NUMBERED = /^(index|partitions?(Index(es)?)?|producerIds?(Filters)?|firstOffset)$/;

/** `at` is set in the entries of a list of missing names. */
function scalar(title: string, name: string, zero: unknown, at: number | undefined): unknown {
  const sample = SAMPLES.find(([field, value]) => field.test(name) && typeof value === typeof zero);
  if (typeof zero !== 'string')
    return at !== undefined && NUMBERED.test(name) ? at : (sample?.[1] ?? zero);
  if (/^(host|principal|entityType)/.test(name)) return sample![1];
  if (at !== undefined) return `m${at.toString(36)}`;
  // Later cases need the group as it is.
  if (sample?.[1] === GROUP && /join|heartbeat|share|delete|commit/i.test(title))
    return /share/i.test(title) ? 'workers' : title;
  if (name === 'memberId' && /heartbeat|share/i.test(title)) return 'member';
  return EMPTY.test(name) ? '' : (sample?.[1] ?? 'x');
}

function listOf({ count, names }: Filling, element: (at?: number) => unknown): unknown[] {
  return names === 'missing'
    ? Array.from({ length: count }, (_, at) => element(at))
    : Array<unknown>(count).fill(element());
}

export interface KafkaCase {
  readonly title: string;
  readonly name: ApiName;
  readonly version: number;
  readonly body: (filling: Filling) => never;
}

function kafkaLists(fields: Fields, version: number): string[] {
  return Object.entries(fields).flatMap(([name, { type, versions }]) => {
    if (!isWithin(versions, version)) return [];
    const inner = type.kind === 'list' ? type.element : type;
    const nested = inner.kind === 'struct' ? kafkaLists(inner.fields, version) : [];
    return [...(type.kind === 'list' ? [name] : []), ...nested.map((path) => `${name}.${path}`)];
  });
}

/** Each list in the newest version that has it. The request's other lists have one entry. */
export const KAFKA_CASES: readonly KafkaCase[] = API_NAMES.flatMap((name) => {
  const { request, versions }: Api = APIS[name];
  const newest = new Map<string, number>();
  for (let version = versions.min; version <= versions.max; version += 1)
    for (const path of kafkaLists(request.fields, version)) newest.set(path, version);
  return Array.from(newest, ([target, version]) => {
    const body = (filling: Filling): never => {
      const struct = (fields: Fields, path: string, at?: number): object => {
        const entry: Record<string, unknown> = {};
        for (const field in fields) {
          const { type, versions: within, tag } = fields[field]!;
          if (tag !== undefined || type.kind === 'struct') continue;
          if (isWithin(within, version)) entry[field] = value(type, field, path + field, at);
        }
        return entry;
      };
      const value = (type: WireType, field: string, path: string, at?: number): unknown => {
        if (type.kind === 'struct') return struct(type.fields, `${path}.`, at);
        if (type.kind === 'list') {
          const element = (index?: number) => value(type.element, field, path, index);
          if (path === target) return listOf(filling, element);
          const isOptional = /^(assignments|configs|configurationKeys|forgotten.*)$/.test(field);
          return isOptional && !target.startsWith(path) ? [] : [element()];
        }
        if (type.kind === 'uuid') return at === undefined ? filling.topicId : missingId(at);
        if (type.kind === 'bytes' || type.kind === 'records') return new Uint8Array();
        return scalar(
          name,
          field,
          type.kind === 'string' ? '' : type.kind === 'bool' ? false : 0,
          at,
        );
      };
      return struct(request.fields, '') as never;
    };
    return { title: `${name} v${version} ${target}`, name, version, body };
  });
});

function missingId(at: number): string {
  return uuidToText(new Uint8Array(new Uint32Array([1, 2, 3, at]).buffer));
}

const schemas = new protobuf.Root()
  .loadSync(
    ['flotilla', 'group', 'share', 'transaction', 'cluster', 'metadata'].map(
      (file) => `${ROOT}src/protocol/${file}.proto`,
    ),
  )
  .resolveAll() as protobuf.Root;
const FRAME = schemas.lookupType('flotilla.v1.ClientFrame');

/** The bytes fields that carry another message. */
const EMBEDDED: Readonly<Record<string, string>> = {
  'ClientFrame.group': 'flotilla.group.v1.GroupRequest',
  'ClientFrame.share': 'flotilla.share.v1.ShareRequest',
  'ClientFrame.transaction': 'flotilla.transaction.v1.TransactionRequest',
  'ClientFrame.administer': 'flotilla.cluster.v1.ClusterRequest',
  'ClusterRequest.change': 'flotilla.metadata.v1.MetadataRequest',
};

function messageIn(field: protobuf.Field): protobuf.Type | undefined {
  const embedded = EMBEDDED[`${field.parent!.name}.${field.name}`];
  if (embedded !== undefined) return schemas.lookupType(embedded);
  return field.resolvedType instanceof protobuf.Type ? field.resolvedType : undefined;
}

function fieldsIn(type: protobuf.Type, path = ''): [string, protobuf.Field][] {
  return type.fieldsArray.flatMap((field): [string, protobuf.Field][] => {
    const inner = messageIn(field);
    return [[path + field.name, field], ...(inner ? fieldsIn(inner, `${path}${field.name}.`) : [])];
  });
}

/** The bytes fields that the cases do not look into. */
export const OPAQUE_FIELDS = fieldsIn(FRAME)
  .filter(([, field]) => field.type === 'bytes' && messageIn(field) === undefined)
  .map(([, field]) => field.name);

export interface SocketCase {
  readonly title: string;
  readonly frame: (filling: Filling) => Uint8Array;
}

export const SOCKET_CASES: readonly SocketCase[] = fieldsIn(FRAME)
  .filter(([, field]) => field.repeated || field.map)
  .map(([target]) => ({
    title: target,
    frame: (filling) => {
      const message = (type: protobuf.Type, path: string, at?: number): object => {
        const entry: Record<string, unknown> = {};
        for (const field of type.fieldsArray) {
          const here = path + field.name;
          const one = (index?: number) => value(field, here, index);
          if (here === target) {
            const list = listOf(filling, one);
            entry[field.name] = field.map ? Object.fromEntries(list.map((key) => [key, ''])) : list;
          } else if (target.startsWith(`${here}.`)) {
            entry[field.name] = field.repeated ? [one()] : one();
          } else if (!field.repeated && !field.map && (!field.partOf || here.endsWith('imeoutMs')))
            entry[field.name] = one(at);
        }
        return entry;
      };
      const value = (field: protobuf.Field, path: string, at?: number): unknown => {
        const inner = messageIn(field);
        if (inner === undefined) {
          if (field.type === 'bytes')
            return field.name.endsWith('Id')
              ? Buffer.from(filling.topicId, 'base64url')
              : undefined;
          if (field.type === 'string' && field.name in PROTOBUF_WORDS)
            return PROTOBUF_WORDS[field.name];
          if (field.name === 'topicId') return at === undefined ? filling.topicId : missingId(at);
          const zero = field.type === 'string' ? '' : field.type === 'bool' ? false : 0;
          const sample = scalar(target, field.name, zero, at);
          return sample === zero && !field.repeated ? undefined : sample;
        }
        // These would turn the request into another kind, or name what does not exist.
        if (!target.startsWith(path) && /^(transaction|subscription)$/.test(field.name))
          return undefined;
        const nested = message(inner, `${path}.`, at);
        return field.type === 'bytes' ? inner.encode(nested).finish() : nested;
      };
      return FRAME.encode({ ...message(FRAME, ''), correlationId: 2 }).finish();
    },
  }));

export interface HttpCase {
  /** The operation in the OpenAPI file. */
  readonly operation: string;
  readonly query?: string;
  readonly type?: string;
  readonly body?: string;
}

const joined = (count: number, element: (at: number) => string, separator = ','): string =>
  Array.from({ length: count }, (_, at) => element(at)).join(separator);
const RECORDS = '/v1/topics/{topic}/records';
const LINES = 'application/x-ndjson';
const MESSAGES = { type: 'application/json', body: `[${joined(500_000, () => '0')}]` };

/** A record with as many headers as a frame or a line has room for. */
export const JSON_RECORD = `{"value":"","headers":{${joined(90_000, (at) => `"${at.toString(36)}":""`)}}}`;
/** The longest lists of offsets that fit in a URL. */
export const SINCE = [joined(3500, () => '0:0'), joined(2000, (at) => `${at}:0`)];

export const HTTP_CASES: readonly HttpCase[] = [
  ...SINCE.map((since) => ({ operation: `get ${RECORDS}`, query: `until=now&since=${since}` })),
  { operation: `post ${RECORDS}`, query: `headers=${joined(7000, () => 'a')}`, body: 'x' },
  { operation: `post ${RECORDS}`, query: `headers=${joined(2500, (at) => `h${at}`)}`, body: 'x' },
  {
    operation: `post ${RECORDS}`,
    type: LINES,
    body: joined(10_000, (at) => `{"key":"${at}","value":""}`, '\n'),
  },
  { operation: `post ${RECORDS}`, type: LINES, body: JSON_RECORD },
  ...['/v1/stream/{name}', '/streams/{name}'].flatMap((path) => [
    { operation: `put ${path}`, ...MESSAGES },
    { operation: `post ${path}`, ...MESSAGES },
    { operation: `get ${path}`, query: 'offset=-1' },
  ]),
  { operation: 'get /v1/streams', query: 'limit=1000&prefix=' },
];
