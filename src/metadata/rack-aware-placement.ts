/**
 * Rack-aware replica placement. Brokers in the same rack can fail together, so a partition's
 * replicas should be spread evenly over as many racks as possible.
 *
 * A broker without `broker.rack` counts as a rack of its own. So topics can be created while the
 * setting is being rolled out, and one broker that lacks the setting does not disable rack
 * awareness for the others.
 */
import type { NodeId } from '../model/ids.ts';

/** Returns the broker's rack, or undefined if it has none. */
export type RackOf = (broker: NodeId) => string | undefined;

/** A rack name, or the id of a broker that has no rack. */
export type Rack = string | NodeId;

export function racksBy(rackOf: RackOf): (broker: NodeId) => Rack {
  return (broker) => rackOf(broker) ?? broker;
}

/** How many of `others` are in the same rack as `broker`. */
export function neighboursOf(
  broker: NodeId,
  others: readonly NodeId[],
  rackOf: (broker: NodeId) => Rack,
): number {
  const rack = rackOf(broker);
  return others.filter((other) => other !== broker && rackOf(other) === rack).length;
}

/**
 * Returns a key that identifies the broker's machine. Two brokers share a machine if they have the
 * same host and the same rack. The rack matters because test clusters simulate several machines on
 * one address. A broker without a rack counts as being on its own machine.
 */
export function machineOf(broker: {
  readonly nodeId: NodeId;
  readonly rack?: string | undefined;
  readonly host: string;
}): string | NodeId {
  return broker.rack === undefined ? broker.nodeId : `${broker.host} ${broker.rack}`;
}
