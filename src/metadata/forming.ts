/**
 * A new cluster has metadata level 0 until all of its founders have registered. It serves clients as
 * soon as a majority runs, so a feature can be missing although there is nothing to upgrade.
 */
import { BrokerError } from '../model/errors.ts';
import type { NodeId } from '../model/ids.ts';

/** What a broker's data directory says about the cluster's start. */
export interface Founding {
  /** The level that the cluster gets by itself. It is 0 if a release without levels created it. */
  readonly level: number;
  readonly founders: readonly NodeId[];
}

export interface Forming {
  /** The founders that have not registered. Empty just before the level is raised. */
  readonly missing: readonly NodeId[];
}

/** A part of `MetadataImage`, which imports this file. */
export interface FormingImage {
  readonly level: number;
  readonly founding: Founding | undefined;
  broker(id: NodeId): object | undefined;
}

/** Undefined if the cluster has formed, or if a release without levels created it. */
export function formingOf(image: FormingImage): Forming | undefined {
  const { level, founding } = image;
  if (level > 0 || founding === undefined || founding.level === 0) return undefined;
  return { missing: founding.founders.filter((id) => image.broker(id) === undefined) };
}

/** A sentence without the final period. */
export function showForming({ missing }: Forming): string {
  if (missing.length === 0) return 'The cluster is still forming';
  const who =
    missing.length === 1 ? `broker ${missing[0]} has` : `brokers ${missing.join(', ')} have`;
  return `The cluster is still forming: ${who} not registered yet`;
}

/**
 * Throws a retriable error while the cluster is forming. The listeners hold an admin request that
 * gets this code, and the Kafka listener translates it into one that each API's clients retry.
 */
export function requireFormed(image: FormingImage, what: string): void {
  const forming = formingOf(image);
  if (forming === undefined) return;
  throw new BrokerError(
    'LEADER_NOT_AVAILABLE',
    `${what} only after all brokers of a new cluster have started. ${showForming(forming)}.`,
  );
}
