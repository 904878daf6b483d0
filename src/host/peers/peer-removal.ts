/** Fences the brokers that have left the cluster, and stops this one if it is among them. */
import { messageOf } from '../../base/error-message.ts';
import { type NodeId, type Uuid } from '../../model/ids.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { Address, Network } from '../../platform/network.ts';
import { removedFrom, type Refusal } from './handshake.ts';
import { type Hello, encodeHello } from './handshake-frame-codec.ts';
import { askAt, type IdentityCheckModules } from './identity-check.ts';
import type { RemovedPeers } from './removed-peers.ts';
import { AddressDiscovery } from './address-discovery.ts';

export interface PeerRemovalModules {
  readonly self: Hello;
  readonly clock: Clock;
  readonly network: Network;
  readonly logger: Logger;
  readonly removed: RemovedPeers;
  readonly directories: ReadonlyMap<NodeId, Uuid>;
  readonly discovery: AddressDiscovery;
  readonly connected: () => ReadonlyMap<NodeId, string>;
  /** Ends the link to one peer for good. */
  readonly disconnect: (peer: NodeId) => void;
  /** Ends all links. */
  readonly stop: () => Promise<void>;
  readonly excluded: (refusal: Refusal) => void;
}

export class PeerRemoval {
  /** The fenced brokers that were found to have fenced this one too. */
  readonly rivals = new Set<NodeId>();
  /** The rival because of which this broker has stopped. */
  yieldedTo: NodeId | undefined;
  /** Whether the metadata shows that every fenced broker has been replaced. The broker sets this. */
  isComplete = (): boolean => false;
  /** See `HandshakeModules`. The broker sets this. */
  successorOf = (_peer: NodeId): string | undefined => undefined;
  private readonly modules: PeerRemovalModules;
  private readonly removed: RemovedPeers;

  constructor(modules: PeerRemovalModules) {
    this.modules = modules;
    this.removed = modules.removed;
  }

  /**
   * Disconnects from brokers that have left the cluster permanently. If the list includes this
   * broker itself, it disconnects from all of its peers.
   */
  remove(peers: readonly NodeId[]): void {
    if (peers.every((peer) => this.removed.has(peer))) return;
    this.fence(peers).catch((error: unknown) => this.removalNotStored(error));
  }

  /** Like `remove`, but resolves when the removal is durable. */
  fence(peers: readonly NodeId[], survivors: readonly NodeId[] = []): Promise<void> {
    for (const survivor of survivors) this.removed.addSurvivor(survivor);
    for (const peer of peers) {
      if (this.removed.has(peer)) continue;
      this.removed.add(peer);
      const { nodeId, clusterId } = this.modules.self;
      if (peer === nodeId) this.exclude(removedFrom(clusterId, peer));
      this.modules.disconnect(peer);
    }
    return this.removed.store();
  }

  /** The brokers that were stored with a fence, and have not been removed since. */
  get survivors(): readonly NodeId[] {
    return this.removed.survivors;
  }

  /** Returns true, and stops taking part, if this broker learned of its removal before it started. */
  excludeIfRemoved(): boolean {
    const { nodeId, clusterId } = this.modules.self;
    if (this.removed.has(nodeId)) this.exclude(removedFrom(clusterId, nodeId));
    return this.removed.has(nodeId);
  }

  private removalNotStored(error: unknown): void {
    this.modules.logger.error('removal-not-stored', { reason: messageOf(error) });
  }

  /**
   * Notifies a broker that it has been removed from the cluster, if that broker is still running.
   */
  async sendRemovalNotice(leaver: RemovedBroker): Promise<void> {
    if (!this.removed.has(leaver.nodeId)) return;
    const refusal = await sendRemovalNotice(
      leaver,
      this.modules.self,
      this.modules,
      this.successorOf(leaver.nodeId),
    );
    if (refusal?.cause === 'removed') await this.resolveConflict(leaver.nodeId, refusal);
  }

  /**
   * Two parts of a cluster have fenced each other. If only one has replaced its lost brokers, it
   * continues, and otherwise the one with the lowest running broker. The other waits for a second
   * notice, which gives the first time to find and report the conflict too.
   */
  private async resolveConflict(rival: NodeId, { isComplete }: Refusal): Promise<void> {
    const { self } = this.modules;
    if (!this.rivals.has(rival)) {
      this.rivals.add(rival);
      return this.modules.logger.error('recovered-twice', { rival });
    }
    const own = [...this.modules.connected().keys()];
    const isTie = this.isComplete() === (isComplete === true);
    const continues = isTie ? Math.min(self.nodeId, ...own) < rival : this.isComplete();
    if (continues || this.yieldedTo !== undefined) return;
    this.yieldedTo = rival;
    // The rival does not know the brokers that have joined this part, so it cannot fence them.
    const notices = own.map((nodeId) => {
      const [directoryId, [address]] = [
        this.modules.directories.get(nodeId)!,
        this.modules.discovery.addressesOf(nodeId),
      ];
      return sendRemovalNotice({ nodeId, directoryId, address: address! }, self, this.modules);
    });
    await Promise.all(notices);
    this.exclude(removedFrom(self.clusterId, self.nodeId));
  }

  /** Takes this broker out of the cluster. */
  exclude(refusal: Refusal): void {
    if (refusal.cause === 'removed') this.removed.add(this.modules.self.nodeId);
    void this.modules.stop();
    void this.removed
      .store()
      .catch((error: unknown) => this.removalNotStored(error))
      .then(() => this.modules.excluded(refusal));
  }
}

interface RemovedBroker {
  readonly nodeId: Hello['nodeId'];
  readonly directoryId: Hello['directoryId'];
  readonly address: Address;
}

/**
 * Tells a broker that it was removed from the cluster while it was down. Without this notice it
 * might never find out: the current brokers no longer connect to it, and it might not know any of
 * them.
 *
 * Another broker might have taken over its address, so the notice is sent only after the
 * recipient's identity is confirmed. Returns the recipient's refusal, if it rejects the sender.
 */
async function sendRemovalNotice(
  { nodeId, directoryId, address }: RemovedBroker,
  self: Hello,
  modules: Pick<IdentityCheckModules, 'clock' | 'network'>,
  successor?: string,
): Promise<Refusal | undefined> {
  const answer = await askAt(address, self, modules);
  if (answer === undefined) return undefined;
  const { connection, opening } = answer;
  const hello = opening?.kind === 'hello' ? opening.hello : undefined;
  if (
    hello?.clusterId === self.clusterId &&
    hello.nodeId === nodeId &&
    hello.directoryId === directoryId
  ) {
    connection.send([
      encodeHello({ kind: 'refusal', ...removedFrom(self.clusterId, nodeId, successor) }),
    ]);
  }
  connection.close('the connection was only for a single query');
  return opening?.kind === 'refusal' ? opening : undefined;
}
