/** Explains why brokers are unreachable, and how to bring each of them back. */
import { isLoopback } from '../../../config/classify-listener-addresses.ts';
import type { Host } from '../../../host/multi-raft-host.ts';
import type { BrokerRegistration } from '../../../metadata/broker-and-topic-types.ts';
import type { NodeId } from '../../../model/branded-id-and-offset-types.ts';
import type { Reason } from './unhealthy-partitions.ts';

export function absenceReasons(
  away: readonly Pick<BrokerRegistration, 'nodeId' | 'host'>[],
  peers: Pick<Host['peers'], 'absences' | 'insecurityOf' | 'isRemoved' | 'unanswered'>,
  { startOf }: { readonly startOf: (nodeId: NodeId) => string },
): Reason[] {
  const reasons: Reason[] = [];
  const { absences } = peers;
  for (const reason of absences.values()) {
    reasons.push({ text: `${reason.charAt(0).toUpperCase()}${reason.slice(1)}.` });
  }
  for (const { nodeId, host } of away) {
    if (absences.has(nodeId)) continue;
    if (peers.isRemoved(nodeId)) {
      reasons.push({
        text: `Broker ${nodeId} was declared lost, and has not been replaced. Start it with an empty directory; without seeds, join it and then replace it.`,
        command: `npx flotilla broker replace ${nodeId} NEW-ID`,
      });
      continue;
    }
    const insecurity = peers.insecurityOf(nodeId);
    // Include the host in the message, because the suggested command for starting the broker has to
    // be run on that machine.
    const place = isLoopback(host) ? '' : ` on ${host}`;
    const text = `Broker ${nodeId}${place} cannot be reached`;
    reasons.push(
      insecurity === undefined
        ? { text: `${text}.`, command: startOf(nodeId) }
        : { text: `${text}: ${insecurity}` },
    );
  }
  for (const [nodeId, { host: name, port }] of peers.unanswered) {
    reasons.push({
      text:
        `Broker ${nodeId} is registered at ${name}:${port}, where the other brokers cannot reach it, so it may not reconnect after a network failure; ` +
        `correct advertised.host or advertised.peer.port of broker ${nodeId}, and put addresses that only clients can use in advertised.listeners and advertised.http.listeners.`,
    });
  }
  return reasons;
}
