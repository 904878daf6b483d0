/**
 * The records of the metadata log, each of which is a committed decision. Every type has a version.
 * A broker that encounters an unknown type or version must halt, or its image would silently
 * diverge from those of the other brokers.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import type { CopyRate } from '../model/replication-throttle-rate.ts';
import type { Uuid } from '../model/ids.ts';
import { flotilla } from '../protocol/generated/metadata.js';
import type { BrokerRegistration, ProducerIdBlock, Topic } from './entities.ts';
import { entriesFromWire, entriesToWire, type EntriesChange } from './entries.ts';
import { METADATA_LEVEL } from './metadata-feature-level.ts';
import { ratePart } from './apply-reassignment-records.ts';
import {
  arrivedFromWire,
  arrivedToWire,
  movedFromWire,
  movedToWire,
  targetsFromWire,
  targetsToWire,
  type TopicPartitions,
  type TopicTargets,
} from './reassignment-codec.ts';
import type { PartitionReplicas } from './replica-placement.ts';
import {
  brokerFromWire,
  brokerToWire,
  configsFromWire,
  configsToWire,
  decodeAs,
  idFromWire,
  idToWire,
  partitionsFromWire,
  partitionsToWire,
  producerIdsFromWire,
  stateFromWire,
  stateToWire,
  type BrokerStateChange,
} from './protobuf-field-conversions.ts';

const { v1 } = flotilla.metadata;

export type MetadataRecord =
  | { readonly kind: 'broker-registered'; readonly broker: BrokerRegistration }
  | { readonly kind: 'topic-created'; readonly topic: Topic }
  | {
      readonly kind: 'partitions-added';
      readonly topicId: Uuid;
      readonly partitions: readonly PartitionReplicas[];
    }
  | { readonly kind: 'topic-deleted'; readonly topicId: Uuid }
  | {
      readonly kind: 'topic-config-changed';
      readonly topicId: Uuid;
      /** The new value of each changed config, by name. A null value restores the default. */
      readonly changes: ReadonlyMap<string, string | null>;
    }
  | { readonly kind: 'producer-ids-allocated'; readonly ids: ProducerIdBlock }
  | { readonly kind: 'level-raised'; readonly level: number }
  | (BrokerStateChange & { readonly kind: 'broker-state-changed' })
  /**
   * A record that starts partition moves (reassignments), changes their target replicas, or reverts
   * them.
   */
  | {
      readonly kind: 'moves-changed';
      readonly reason: string;
      readonly topics: readonly TopicTargets[];
      readonly rate?: CopyRate;
    }
  | { readonly kind: 'moves-completed'; readonly topics: readonly TopicPartitions[] }
  | (EntriesChange & { readonly kind: 'entries-changed' });

/** The metadata was written by a newer version of Flotilla. The broker cannot continue with it. */
export class MetadataTooNew extends Error {
  override readonly name = 'MetadataTooNew';
}

interface RecordType<Record> {
  readonly type: number;
  /** The version that this broker writes, which is also the newest that it reads. */
  readonly version: number;
  encode(record: Record): Uint8Array;
  decode(body: Uint8Array): Record;
}

const RECORD_TYPES: {
  readonly [Kind in MetadataRecord['kind']]: RecordType<Extract<MetadataRecord, { kind: Kind }>>;
} = {
  'broker-registered': {
    type: 1,
    version: 1,
    encode: ({ broker }) => v1.BrokerRegistered.encode(brokerToWire(broker)).finish(),
    decode: (body) => ({
      kind: 'broker-registered',
      broker: brokerFromWire(v1.BrokerRegistered.decode(body)),
    }),
  },
  'topic-created': {
    type: 2,
    version: 1,
    encode: ({ topic }) => v1.TopicCreated.encode(topicToWire(topic)).finish(),
    decode: (body) => ({
      kind: 'topic-created',
      topic: topicFromWire(v1.TopicCreated.decode(body)),
    }),
  },
  'partitions-added': {
    type: 3,
    version: 1,
    encode: ({ topicId, partitions }) =>
      v1.PartitionsAdded.encode({
        topicId: idToWire(topicId),
        partitions: partitionsToWire(partitions),
      }).finish(),
    decode: (body) => {
      const wire = v1.PartitionsAdded.decode(body);
      return {
        kind: 'partitions-added',
        topicId: idFromWire(wire.topicId),
        partitions: partitionsFromWire(wire.partitions),
      };
    },
  },
  'topic-deleted': {
    type: 4,
    version: 1,
    encode: ({ topicId }) => v1.TopicDeleted.encode({ topicId: idToWire(topicId) }).finish(),
    decode: (body) => ({
      kind: 'topic-deleted',
      topicId: idFromWire(v1.TopicDeleted.decode(body).topicId),
    }),
  },
  'topic-config-changed': {
    type: 5,
    version: 1,
    encode: ({ topicId, changes }) =>
      v1.TopicConfigChanged.encode({
        topicId: idToWire(topicId),
        ...changesToWire(changes),
      }).finish(),
    decode: (body) => {
      const wire = v1.TopicConfigChanged.decode(body);
      return {
        kind: 'topic-config-changed',
        topicId: idFromWire(wire.topicId),
        changes: changesFromWire(wire),
      };
    },
  },
  'producer-ids-allocated': {
    type: 6,
    version: 1,
    encode: ({ ids }) => v1.ProducerIdsAllocated.encode(ids).finish(),
    decode: (body) => ({
      kind: 'producer-ids-allocated',
      ids: producerIdsFromWire(v1.ProducerIdsAllocated.decode(body)),
    }),
  },
  'level-raised': {
    type: 7,
    version: 1,
    encode: ({ level }) => v1.LevelRaised.encode({ level }).finish(),
    decode: (body) => ({ kind: 'level-raised', level: v1.LevelRaised.decode(body).level ?? 0 }),
  },
  'broker-state-changed': {
    type: 8,
    version: 1,
    encode: (record) => v1.BrokerStateChanged.encode(stateToWire(record)).finish(),
    decode: (body) => ({
      kind: 'broker-state-changed',
      ...stateFromWire(v1.BrokerStateChanged.decode(body)),
    }),
  },
  'moves-changed': {
    type: 9,
    version: 1,
    encode: ({ reason, topics, rate }) =>
      v1.MovesChanged.encode({
        reason,
        topics: topics.map(targetsToWire),
        ...ratePart(rate),
      }).finish(),
    decode: (body) => {
      const { reason, topics, rate } = v1.MovesChanged.decode(body);
      return {
        kind: 'moves-changed',
        reason: reason ?? '',
        topics: (topics ?? []).map(targetsFromWire),
        ...ratePart(rate),
      };
    },
  },
  'moves-completed': {
    type: 10,
    version: 1,
    encode: ({ topics }) =>
      v1.MovesCompleted.encode({ topics: topics.map(arrivedToWire) }).finish(),
    decode: (body) => {
      const { topics } = v1.MovesCompleted.decode(body);
      return { kind: 'moves-completed', topics: (topics ?? []).map(arrivedFromWire) };
    },
  },
  'entries-changed': {
    type: 11,
    version: 1,
    encode: (change) => v1.EntriesChanged.encode(entriesToWire(change)).finish(),
    decode: (body) => ({
      kind: 'entries-changed',
      ...entriesFromWire(v1.EntriesChanged.decode(body)),
    }),
  },
};

const TYPES_BY_NUMBER = new Map(Object.values(RECORD_TYPES).map((row) => [row.type, row]));

export function encodeRecord(record: MetadataRecord): Uint8Array {
  const row = RECORD_TYPES[record.kind] as RecordType<MetadataRecord>;
  const { type, version } = row;
  return v1.MetadataRecord.encode({ type, version, body: row.encode(record) }).finish();
}

/**
 * Throws MetadataTooNew if this release does not support the record, and MalformedBytes if the
 * record is invalid.
 */
export function decodeRecord(bytes: Uint8Array): MetadataRecord {
  const { type, version, body } = decodeAs(
    'a metadata record',
    (source) => v1.MetadataRecord.decode(source),
    bytes,
  );
  if (type === 0 || version === 0) {
    throw new MalformedBytes('a metadata record has no type or no version');
  }
  const row = TYPES_BY_NUMBER.get(type);
  if (row === undefined || version > row.version) {
    throw new MetadataTooNew(
      `The cluster metadata contains a record of type ${type}, version ${version}, which this version of Flotilla does not support; start the newer version that wrote it.`,
    );
  }
  const record = decodeAs<MetadataRecord>(
    `a metadata record of type ${type}`,
    (source) => row.decode(source),
    body,
  );
  if (record.kind === 'level-raised') requireKnownLevel(record.level);
  return record;
}

/**
 * Throws MetadataTooNew if the metadata level (like Kafka's `metadata.version`) is higher than this
 * broker supports.
 */
export function requireKnownLevel(level: number): void {
  if (level <= METADATA_LEVEL) return;
  throw new MetadataTooNew(
    `The cluster metadata has level ${level}, but this version of Flotilla supports only ${METADATA_LEVEL}; start the newer version that the other brokers run.`,
  );
}

type WireTopic = Parameters<typeof v1.TopicCreated.encode>[0];

export function topicToWire(topic: Topic): WireTopic {
  return {
    topicId: idToWire(topic.topicId),
    name: topic.name,
    partitions: partitionsToWire(topic.partitions),
    configs: configsToWire(topic.configs),
    addedAtMs: [...(topic.addedAtMs ?? [])],
    ...(topic.producersBefore === undefined ? {} : { producersBefore: topic.producersBefore }),
    moved: movedToWire(topic.moved),
  };
}

export function topicFromWire(wire: WireTopic): Topic {
  const { producersBefore } = wire;
  const partitions = partitionsFromWire(wire.partitions);
  const moved = movedFromWire(wire.moved, partitions);
  return {
    topicId: idFromWire(wire.topicId),
    name: wire.name ?? '',
    partitions,
    configs: configsFromWire(wire.configs),
    addedAtMs: wire.addedAtMs ?? [],
    ...(typeof producersBefore === 'number' ? { producersBefore } : {}),
    ...(moved.size === 0 ? {} : { moved }),
  };
}

type ConfigChanges = ReadonlyMap<string, string | null>;

interface WireChanges {
  set?: { name?: string | null; value?: string | null }[] | null;
  reset?: string[] | null;
}

export function changesToWire(changes: ConfigChanges): WireChanges {
  const set = [...changes].filter((change): change is [string, string] => change[1] !== null);
  const reset = [...changes].filter(([, value]) => value === null).map(([name]) => name);
  return { set: configsToWire(set), reset };
}

export function changesFromWire(wire: WireChanges): Map<string, string | null> {
  const changes = new Map<string, string | null>(configsFromWire(wire.set));
  for (const name of wire.reset ?? []) changes.set(name, null);
  return changes;
}
