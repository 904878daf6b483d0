/**
 * Which brokers fail together. The replicas of a partition should be in as many racks as possible, and no rack should have
 * many more of them than another.
 *
 * A broker without `broker.rack` counts as a rack of its own: topics can be created while the brokers get the setting one
 * after the other, and one that was forgotten does not make the racks of the others void.
 */
import type { NodeId } from '../model/ids.ts';

/** Undefined: the broker has none. */
export type RackOf = (broker: NodeId) => string | undefined;

/** A name, or the id of a broker that has none. */
export type Rack = string | NodeId;

export function racksBy(rackOf: RackOf): (broker: NodeId) => Rack {
  return (broker) => rackOf(broker) ?? broker;
}

/** How many of `others` are in its rack. */
export function neighboursOf(
  broker: NodeId,
  others: readonly NodeId[],
  rackOf: (broker: NodeId) => Rack,
): number {
  const rack = rackOf(broker);
  return others.filter((other) => other !== broker && rackOf(other) === rack).length;
}

/**
 * Brokers with the same rack and the same host run on one machine. The host alone is not enough, because test clusters use
 * one address for brokers that stand for separate machines.
 */
export function machineOf(broker: {
  readonly nodeId: NodeId;
  readonly rack?: string | undefined;
  readonly host: string;
}): string | NodeId {
  return broker.rack === undefined ? broker.nodeId : `${broker.host} ${broker.rack}`;
}
