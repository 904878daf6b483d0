/**
 * Encodes the complete cluster metadata (the metadata image) as a snapshot. The code that stores or
 * sends the snapshot adds a checksum.
 */
import { MalformedBytes } from '../base/byte-reader.ts';
import { flotilla } from '../protocol/generated/metadata.js';
import type { BrokerRegistration, Topic } from './entities.ts';
import { entryFromWire, entryToWire, type Entry } from './entries.ts';
import { MetadataTooNew, requireKnownLevel, topicFromWire, topicToWire } from './records.ts';
import {
  brokerFromWire,
  brokerToWire,
  decodeAs,
  stateFromWire,
  stateToWire,
  type BrokerStateChange,
} from './protobuf-field-conversions.ts';

const { MetadataSnapshot } = flotilla.metadata.v1;

/**
 * The version of the snapshot format. A broker refuses to load a version that is newer than its
 * own.
 *
 * Version 2 added the next producer id. A broker that ignored it would hand out the same ids again.
 *
 * Version 3 added the metadata level (like Kafka's `metadata.version`), broker states and
 * reassignments.
 */
const SNAPSHOT_VERSION = 3;

interface SnapshotContent {
  readonly brokers: readonly BrokerRegistration[];
  readonly topics: readonly Topic[];
  readonly nextProducerId: number;
  readonly formerTopics: readonly string[];
  readonly level: number;
  readonly generation: number;
  /** The state of each broker that is not active (draining or removed). */
  readonly brokerStates: readonly BrokerStateChange[];
  readonly entries: readonly Entry[];
}

export function encodeSnapshot(content: SnapshotContent): Uint8Array {
  const { brokers, topics, nextProducerId, formerTopics, level, brokerStates, generation } =
    content;
  return MetadataSnapshot.encode({
    version: SNAPSHOT_VERSION,
    brokers: brokers.map(brokerToWire),
    topics: topics.map(topicToWire),
    nextProducerId,
    formerTopics: [...formerTopics],
    ...(level === 0 ? {} : { level }),
    ...(generation === 0 ? {} : { generation }),
    brokerStates: brokerStates.map(stateToWire),
    entries: content.entries.map(entryToWire),
  }).finish();
}

/**
 * Decodes a snapshot and verifies that its names and ids are unique. Throws MetadataTooNew or
 * MalformedBytes.
 */
export function decodeSnapshot(bytes: Uint8Array): SnapshotContent {
  const wire = decodeAs('a metadata snapshot', (source) => MetadataSnapshot.decode(source), bytes);
  if (wire.version === 0) throw new MalformedBytes('a metadata snapshot has no version');
  if (wire.version > SNAPSHOT_VERSION) {
    throw new MetadataTooNew(
      `The snapshot of the cluster metadata has version ${wire.version}, but this version of Flotilla supports only ${SNAPSHOT_VERSION}; start the newer version that wrote it.`,
    );
  }
  const level = wire.level ?? 0;
  requireKnownLevel(level);
  const brokers = (wire.brokers ?? []).map(brokerFromWire);
  const topics = (wire.topics ?? []).map(topicFromWire);
  requireUnique(brokers.map((broker) => broker.nodeId));
  requireUnique(topics.map((topic) => topic.name));
  requireUnique(topics.map((topic) => topic.topicId));
  const brokerStates = (wire.brokerStates ?? []).map(stateFromWire);
  requireUnique(brokerStates.map(({ nodeId }) => nodeId));
  const entries = (wire.entries ?? []).map(entryFromWire);
  requireUnique(entries.map(({ kind, key }) => `${kind} ${key}`));
  const { nextProducerId, formerTopics } = wire;
  return {
    brokers,
    topics,
    nextProducerId: nextProducerId ?? 0,
    formerTopics: formerTopics ?? [],
    level,
    generation: wire.generation ?? 0,
    brokerStates,
    entries,
  };
}

function requireUnique(keys: readonly unknown[]): void {
  if (new Set(keys).size !== keys.length) {
    throw new MalformedBytes('a metadata snapshot has a duplicate entry');
  }
}
