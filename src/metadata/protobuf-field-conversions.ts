/** Conversions for the fields that the messages of metadata.proto have in common. */
import { MalformedBytes } from '../base/byte-reader.ts';
import { uuidToBytes, uuidToText } from '../base/kafka-uuid-base64url.ts';
import type { BrokerState } from '../model/broker-decommission-status.ts';
import { NODE_ID_MAX, nodeId, type NodeId, uuid, type Uuid } from '../model/ids.ts';
import type { ReplicaId } from '../model/log-entry.ts';
import type { AdvertisedListener, ListenerKind } from '../model/advertised-listeners.ts';
import { flotilla } from '../protocol/generated/metadata.js';
import type { BrokerRegistration, ProducerIdBlock } from './entities.ts';
import type { PartitionReplicas } from './replica-placement.ts';

type Wire = typeof flotilla.metadata.v1;
export type Properties<Name extends keyof Wire> = Wire[Name] extends abstract new (
  properties?: infer P,
) => unknown
  ? NonNullable<P>
  : never;

export type WireBroker = Properties<'BrokerRegistered'>;
type WireListener = Properties<'Listener'>;
type WireProducerIds = Properties<'ProducerIdsAllocated'>;
type WirePartition = Properties<'PartitionReplicas'>;
type WireConfig = Properties<'ConfigValue'>;

/** Wraps a generated `decode` function, whose errors do not say what was being decoded. */
export function decodeAs<T>(what: string, decode: (bytes: Uint8Array) => T, bytes: Uint8Array): T {
  try {
    return decode(bytes);
  } catch (error) {
    throw new MalformedBytes(`${what}: ${(error as Error).message}`, { cause: error });
  }
}

export function idToWire(id: Uuid): Uint8Array {
  return uuidToBytes(id);
}

export function idFromWire(bytes: Uint8Array | null | undefined): Uuid {
  if (bytes?.length !== 16) throw new MalformedBytes('an id does not have 16 bytes');
  return uuid(uuidToText(bytes));
}

export function nodeIdFromWire(value: number | null | undefined): NodeId {
  const id = value ?? 0;
  if (id > NODE_ID_MAX) throw new MalformedBytes(`${id} is not a node id`);
  return nodeId(id);
}

export function producerIdsFromWire(wire: WireProducerIds): ProducerIdBlock {
  const first = wire.first ?? 0;
  const count = wire.count ?? 0;
  if (count === 0 || !Number.isSafeInteger(first + count)) {
    throw new MalformedBytes('a block of producer ids is empty or out of range');
  }
  return { brokerId: nodeIdFromWire(wire.brokerId), first, count };
}

export function brokerToWire(broker: BrokerRegistration): WireBroker {
  const { kafkaPort, listeners = [], place, defaults = {}, ...others } = broker;
  const at = (door: ListenerKind): WireListener[] => listeners.filter((one) => one.door === door);
  return {
    ...others,
    directoryId: idToWire(broker.directoryId),
    ...(kafkaPort === undefined ? {} : { kafkaPort }),
    httpListeners: at('http'),
    kafkaListeners: at('kafka'),
    ...(place && { place }),
    defaults: Object.entries(defaults).map(([name, value]) => ({ name, value })),
  };
}

function listenersFromWire(
  door: ListenerKind,
  wire: readonly WireListener[] | null | undefined,
): AdvertisedListener[] {
  return (wire ?? []).map(({ name, host, port }) => {
    return { door, name: name ?? '', host: host ?? '', port: port ?? 0 };
  });
}

export function brokerFromWire(wire: WireBroker): BrokerRegistration {
  const kafkaPort = wire.kafkaPort ?? undefined;
  const level = wire.level ?? 0;
  const { place } = wire;
  const defaults = (wire.defaults ?? []).map(
    ({ name, value }) => [name ?? '', value ?? ''] as const,
  );
  const listeners = [
    ...listenersFromWire('http', wire.httpListeners),
    ...listenersFromWire('kafka', wire.kafkaListeners),
  ];
  return {
    nodeId: nodeIdFromWire(wire.nodeId),
    directoryId: idFromWire(wire.directoryId),
    host: wire.host ?? '',
    httpPort: wire.httpPort ?? 0,
    peerPort: wire.peerPort ?? 0,
    ...(kafkaPort === undefined ? {} : { kafkaPort }),
    ...(listeners.length === 0 ? {} : { listeners }),
    ...(level === 0 ? {} : { level }),
    ...(wire.rack ? { rack: wire.rack } : {}),
    ...(place && { place: { path: place.path ?? '', mountPoint: place.mountPoint ?? '' } }),
    ...(defaults.length === 0 ? {} : { defaults: Object.fromEntries(defaults) }),
  };
}

const { ACTIVE, DRAINING, REMOVED } = flotilla.metadata.v1.BrokerState;
const STATES = { active: ACTIVE, draining: DRAINING, removed: REMOVED } as const;

export interface BrokerStateChange {
  readonly nodeId: NodeId;
  readonly state: BrokerState;
}

export function stateToWire({
  nodeId,
  state,
}: BrokerStateChange): Properties<'BrokerStateChanged'> {
  return { nodeId, state: STATES[state] };
}

export function stateFromWire(wire: Properties<'BrokerStateChanged'>): BrokerStateChange {
  const names = Object.keys(STATES) as BrokerState[];
  const state = names.find((name) => STATES[name] === (wire.state ?? ACTIVE));
  if (state === undefined) throw new MalformedBytes(`${wire.state} is not a valid broker state`);
  return { nodeId: nodeIdFromWire(wire.nodeId), state };
}

export function partitionsToWire(partitions: readonly PartitionReplicas[]): WirePartition[] {
  return partitions.map((replicas) => ({ replicas: replicas.map(replicaToWire) }));
}

export function partitionsFromWire(
  wire: readonly WirePartition[] | null | undefined,
): PartitionReplicas[] {
  return (wire ?? []).map(({ replicas }) => (replicas ?? []).map(replicaFromWire));
}

export function replicaToWire({ nodeId: id, directoryId }: ReplicaId): Properties<'ReplicaId'> {
  return { nodeId: id, directoryId: idToWire(directoryId) };
}

export function replicaFromWire(wire: Properties<'ReplicaId'>): ReplicaId {
  return { nodeId: nodeIdFromWire(wire.nodeId), directoryId: idFromWire(wire.directoryId) };
}

export function configsToWire(configs: Iterable<readonly [string, string]>): WireConfig[] {
  return Array.from(configs, ([name, value]) => ({ name, value }));
}

export function configsFromWire(
  wire: readonly WireConfig[] | null | undefined,
): Map<string, string> {
  return new Map((wire ?? []).map(({ name, value }) => [name ?? '', value ?? '']));
}
