import { discardAdvice } from '../../../model/discard-advice.ts';
import type { NodeId } from '../../../model/ids.ts';
import type { MultiRaftHost } from '../../../host/multi-raft-host.ts';
import { showBrokers } from './unhealthy-partitions.ts';
import { brokersByMachine, type LocatedBroker } from '../../../metadata/rack-aware-placement.ts';
import { isLoopback } from '../../../config/classify-listener-addresses.ts';
import type { Asked, HealthQueries } from './health-queries.ts';
import type { HealthProblem } from '../../../api/broker-api.ts';
import { brokerSubject } from '../../../model/problem.ts';

/** Explains why brokers are unreachable, and how to bring each of them back. */
export function absenceReasons(
  away: readonly LocatedBroker[],
  peers: Pick<MultiRaftHost['peers'], 'absences' | 'insecurityOf' | 'isRemoved' | 'unanswered'> & {
    readonly removal: Pick<MultiRaftHost['peers']['removal'], 'rivals'>;
  },
  questions: Pick<HealthQueries, 'self' | 'startOf' | 'connectivity' | 'isRecovering'> & {
    /** The broker that is replacing this one at its address. */
    readonly successorOf: (nodeId: NodeId) => NodeId | undefined;
  },
): HealthProblem[] {
  const { self, startOf, connectivity, isRecovering, successorOf } = questions;
  const reasons: HealthProblem[] = [];
  const { absences } = peers;
  const add = (kind: HealthProblem['kind'], ids: readonly NodeId[], text: string, next?: string) =>
    reasons.push({ kind, subject: brokerSubject(...ids), text, ...(next && { next }) });
  for (const [nodeId, reason] of absences)
    add('broker-rejected', [nodeId], `${reason.charAt(0).toUpperCase()}${reason.slice(1)}.`);
  // A replacement copies from the others, so it has to wait for any of them that is only down.
  const isGone = ({ nodeId }: Asked): boolean =>
    peers.isRemoved(nodeId) || successorOf(nodeId) !== undefined;
  const isOnlyDown = (broker: Asked): boolean =>
    !isGone(broker) &&
    !absences.has(broker.nodeId) &&
    peers.insecurityOf(broker.nodeId) === undefined &&
    !connectivity.isReached(broker.nodeId);
  const down = brokersByMachine(away.filter(isOnlyDown));
  for (const { nodeId, host } of away.toSorted((a, b) => Number(isGone(a)) - Number(isGone(b)))) {
    if (absences.has(nodeId)) continue;
    const successor = successorOf(nodeId);
    const conflict = peers.removal.rivals.has(nodeId)
      ? ' It was recovered separately, and may have acknowledged other records at the same offsets.'
      : '';
    if (successor !== undefined) {
      add(
        'broker-lost',
        [nodeId],
        `Broker ${successor} has the address of broker ${nodeId}, and has not finished replacing it.${conflict}`,
        isRecovering ? undefined : `npx flotilla broker replace ${nodeId} ${successor}`,
      );
      continue;
    }
    if (peers.isRemoved(nodeId)) {
      const lost = `Broker ${nodeId} was declared lost, and has not been replaced.${conflict}`;
      if (isRecovering) add('broker-lost', [nodeId], lost);
      else {
        add(
          'broker-lost',
          [nodeId],
          `${lost} If its disk still exists, ${discardAdvice(nodeId)}, which first shows what to save with \`log export\`. Then start a broker in its place; without seeds, join it and then replace the old one.`,
          `npx flotilla broker replace ${nodeId} NEW-ID`,
        );
      }
      continue;
    }
    const insecurity = peers.insecurityOf(nodeId);
    // Include the host in the message, because the suggested command for starting the broker has to
    // be run on that machine.
    const place = isLoopback(host) ? '' : ` on ${host}`;
    const machine = down.find((ids) => ids.includes(nodeId));
    if (machine !== undefined) {
      // One command usually starts all brokers of a machine.
      const command = startOf(nodeId);
      const ids = machine.filter((id) => startOf(id) === command);
      const who = `Broker${ids.length === 1 ? '' : 's'} ${showBrokers(ids, 'and')}`;
      if (ids[0] === nodeId) add('broker-down', ids, `${who}${place} cannot be reached.`, command);
    } else if (insecurity === undefined) {
      add(
        'broker-unlinked',
        [nodeId],
        `Broker ${nodeId}${place} is running, but broker ${self} has no link to it, so transactions may wait; check the network between their peer ports.`,
      );
    } else
      add('broker-rejected', [nodeId], `Broker ${nodeId}${place} cannot be reached: ${insecurity}`);
  }
  for (const [nodeId, { host: name, port }] of peers.unanswered) {
    add(
      'wrong-address',
      [nodeId],
      `Broker ${nodeId} is registered at ${name}:${port}, where the other brokers cannot reach it, so it may not reconnect after a network failure; ` +
        `correct advertised.host or advertised.peer.port of broker ${nodeId}, and put addresses that only clients can use in advertised.listeners and advertised.http.listeners.`,
    );
  }
  return reasons;
}
