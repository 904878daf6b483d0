/** Human-readable reasons why a leadership ended. */

/** Either side may have closed it, so this does not say that the leader exited. */
export function closedConnections(leader: number): string {
  return `The connection to broker ${leader} closed.`;
}

export function lostContact(follower: number, leader: number): string {
  return `Broker ${follower} stopped hearing from broker ${leader}.`;
}

export function handedOver(leader: number, to: number): string {
  return `Broker ${leader} transferred leadership to broker ${to}.`;
}

/**
 * Returns a sentence that explains why the leader stepped down, or undefined if the Raft `reason`
 * does not identify a cause.
 */
export function steppedDown(leader: number, reason: string | undefined): string | undefined {
  if (reason === 'quorum-lost') return `Broker ${leader} lost contact with the majority.`;
  if (reason === 'disk-stalled') return `The disk of broker ${leader} stalled.`;
  if (reason === 'removed') return `The partition moved away from broker ${leader}.`;
  return undefined;
}
