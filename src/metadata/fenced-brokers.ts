/**
 * The brokers that `cluster recover` has declared lost. They may never connect again, but they stay
 * registered until their replicas have moved, so that the usual replacement restores the
 * replication factor.
 */
import { nodeId, type NodeId } from '../model/ids.ts';
import type { Entry } from './entries.ts';
import type { MetadataImage } from './metadata-image.ts';

const KIND = 'fenced-broker';

export function fenceEntry(id: NodeId): Entry {
  return { kind: KIND, key: String(id), value: Uint8Array.of(1) };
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
