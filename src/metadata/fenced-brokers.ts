/**
 * The brokers that `cluster recover` has declared lost. They may never connect again, but they stay
 * registered until their replicas have moved, so that the usual replacement restores the
 * replication factor.
 */
import { nodeId, type NodeId } from '../model/ids.ts';
import type { Entry } from './entries.ts';
import type { MetadataImage } from './metadata-image.ts';

const KIND = 'fenced-broker';
const FENCED = 1;
/** Every partition has a leader again. Releases up to 0.11.0 read no value, and never write this. */
const RECOVERED = 2;

export function fenceEntry(id: NodeId): Entry {
  return { kind: KIND, key: String(id), value: Uint8Array.of(FENCED) };
}

export function recoveredEntry(id: NodeId): Entry {
  return { ...fenceEntry(id), value: Uint8Array.of(RECOVERED) };
}

/** Stands for an unfinished recovery that has fenced nobody, such as one of damaged replicas. */
export const RECOVERY_ID = { kind: 'recovery', key: 'unfinished' } as const;

export function hasRecoveryEntry(image: Pick<MetadataImage, 'entries'>): boolean {
  return image.entries(RECOVERY_ID.kind).has(RECOVERY_ID.key);
}

/** The lost brokers of an unfinished recovery. Brokers store a fence before the metadata has it. */
export function unrecoveredBrokers(
  image: Pick<MetadataImage, 'entries' | 'brokers'>,
  isFencedHere: (id: NodeId) => boolean = () => false,
): NodeId[] {
  const entries = image.entries(KIND);
  return image.brokers
    .map((broker) => broker.nodeId)
    .filter((id) => {
      const value = entries.get(String(id));
      return value === undefined ? isFencedHere(id) : value[0] === FENCED;
    });
}

export function isFenced(image: Pick<MetadataImage, 'entries'>, id: NodeId): boolean {
  return image.entries(KIND).has(String(id));
}

export function fencedBrokers(image: Pick<MetadataImage, 'entries'>): NodeId[] {
  return Array.from(image.entries(KIND).keys(), (key) => nodeId(Number(key)));
}

/** The brokers that can still respond, vote and take replicas. */
export function unfencedBrokers(image: Pick<MetadataImage, 'entries' | 'brokers'>) {
  return image.brokers.filter((broker) => !isFenced(image, broker.nodeId));
}
