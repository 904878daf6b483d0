/**
 * The controller starts partition reassignments automatically in three cases.
 *
 * First, if `auto.balance` is on, it moves replicas to a newly joined broker. It does this only
 * once per broker, and only while no partition is moving and no broker is down or leaving. So it
 * never undoes an operator's reassignment or moves replicas back and forth.
 *
 * Second, if a destination broker dies before it has finished copying, the controller picks another
 * destination. It does not do this if an operator chose the broker.
 *
 * Third, it adds replicas to internal topics that were created while the cluster was smaller, and
 * to topics that were created before the lost brokers of a recovery were replaced.
 */
import { messageOf } from '../../base/error-message.ts';
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import {
  configuredFactorOf,
  growthsOf,
  planGrowth,
  type Growth,
  type ReplicationSettings,
} from '../../metadata/internal-topic-growth.ts';
import { planForNewBrokers, planWithout } from '../../metadata/plan-automatic-reassignments.ts';
import type { MetadataRequest } from '../../metadata/controller-requests.ts';
import type { NodeId } from '../../model/ids.ts';
import { partitionKey } from '../../model/topic-partition.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import { METADATA_PARTITION } from '../metadata/metadata-partition.ts';
import { settledEntries } from '../../metadata/pending-replicas.ts';

export interface AutomaticReassignmentsModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly host: Pick<MultiRaftHost, 'peers' | 'replica'>;
  readonly image: () => MetadataImage;
  /** The `auto.balance` setting. */
  readonly isAutomatic: boolean;
  readonly config: ReplicationSettings;
  /**
   * Submits a metadata change. `plan` is called with a metadata image that includes all earlier
   * changes.
   */
  readonly change: (plan: (image: MetadataImage) => MetadataRequest | undefined) => Promise<void>;
}

const CHECK_INTERVAL_MS = 5000;
/**
 * How long all brokers must have been connected before automatic balancing starts, so that several
 * brokers added together get a single reassignment plan.
 */
const SETTLED_MS = 30_000;
/**
 * How long the target broker of a move may be unreachable before another broker is chosen. This is
 * longer than a restart with a slow log recovery. The partition keeps its old replicas in the
 * meantime, so there is no hurry.
 */
const LOST_MS = 5 * 60_000;
/**
 * How long an internal topic does not grow after an operator has lowered its replication factor.
 * Operators do that just before they remove a broker, which new replicas would prevent.
 */
const GROWTH_PAUSE_MS = 60 * 60_000;

interface Presence {
  readonly isConnected: boolean;
  readonly sinceMs: number;
}

export class AutomaticReassignments {
  private readonly modules: AutomaticReassignmentsModules;
  private readonly presences = new Map<NodeId, Presence>();
  /**
   * The brokers seen in the metadata so far. Undefined until this broker's metadata has caught up.
   */
  private known: Set<NodeId> | undefined;
  /**
   * Brokers that joined and have not been the target of any move yet. Every broker tracks them,
   * because any broker may become the controller.
   */
  private readonly newcomers = new Set<NodeId>();
  /** When each internal topic was last seen losing replicas. Every broker tracks this too. */
  private readonly loweredAtMs = new Map<string, number>();
  private timer: Timer | undefined;
  private isRequesting = false;

  constructor(modules: AutomaticReassignmentsModules) {
    this.modules = modules;
  }

  start(): void {
    this.timer = this.modules.clock.setTimer(CHECK_INTERVAL_MS, () => {
      this.start();
      void this.check();
    });
  }

  stop(): void {
    this.timer?.cancel();
  }

  caughtUp(): void {
    this.known = new Set(this.modules.image().brokers.map(({ nodeId }) => nodeId));
  }

  metadataChanged(): void {
    const { known, newcomers } = this;
    if (known === undefined) return;
    const image = this.modules.image();
    for (const { nodeId } of image.brokers) {
      if (known.has(nodeId)) continue;
      known.add(nodeId);
      // If the cluster has no partitions yet, there is nothing to move to the new broker. Topics
      // that are created later are spread over all brokers anyway, unless they are assigned
      // manually.
      if (image.partitionCount > 0) newcomers.add(nodeId);
    }
    for (const id of newcomers) if (image.brokerState(id) !== 'active') newcomers.delete(id);
    const { clock, config } = this.modules;
    for (const { topic, target, before } of movesOf(image)) {
      const isInternal = configuredFactorOf(topic, config) !== undefined;
      if (isInternal && target.length < before.length) {
        this.loweredAtMs.set(topic.name, clock.monotonic());
      }
      // A new broker that only got replicas of a growing internal topic still needs balancing.
      if (isInternal && target.length > before.length) continue;
      for (const { nodeId } of target) newcomers.delete(nodeId);
    }
  }

  /** The internal topics that this broker will add replicas to. Empty unless it is the controller. */
  pendingGrowths(): Growth[] {
    const { clock, config, image } = this.modules;
    if (!this.isController()) return [];
    return growthsOf(image(), config).filter(
      ({ topic }) =>
        clock.monotonic() - (this.loweredAtMs.get(topic) ?? -Infinity) >= GROWTH_PAUSE_MS,
    );
  }

  /** False at metadata level 0, where partitions cannot move. */
  private isController(): boolean {
    const { host, image } = this.modules;
    return host.replica(partitionKey(METADATA_PARTITION))?.isServing === true && image().level > 0;
  }

  private async check(): Promise<void> {
    if (!this.isController()) {
      this.presences.clear();
      return;
    }
    this.observe();
    if (this.isRequesting) return;
    this.isRequesting = true;
    try {
      await this.replaceLost();
      await this.balanceOntoNewBrokers();
      await this.growInternalTopics();
    } catch (error) {
      // Only log the error. The next periodic check tries to start the moves again.
      const reason = messageOf(error);
      this.modules.logger.warn('move-not-ordered', { reason });
    } finally {
      this.isRequesting = false;
    }
  }

  private observe(): void {
    const { clock, host, image } = this.modules;
    for (const { nodeId } of image().brokers) {
      const isConnected = host.peers.isConnected(nodeId);
      if (this.presences.get(nodeId)?.isConnected === isConnected) continue;
      this.presences.set(nodeId, { isConnected, sinceMs: clock.monotonic() });
    }
  }

  private has(id: NodeId, state: 'been here' | 'been away', forMs: number): boolean {
    const presence = this.presences.get(id);
    if (presence === undefined || presence.isConnected !== (state === 'been here')) return false;
    return this.modules.clock.monotonic() - presence.sinceMs >= forMs;
  }

  private async replaceLost(): Promise<void> {
    const { change, image, logger } = this.modules;
    const away = new Set(
      [...this.presences].filter(([, { isConnected }]) => !isConnected).map(([id]) => id),
    );
    for (const id of away) {
      if (!this.has(id, 'been away', LOST_MS)) continue;
      if (planWithout(image(), id, away) === undefined) continue;
      await change((latest) => planWithout(latest, id, away));
      logger.warn('move-targets-replaced', { broker: id, reason: 'it does not answer' });
    }
  }

  private async balanceOntoNewBrokers(): Promise<void> {
    const { change, image, isAutomatic, logger } = this.modules;
    if (!isAutomatic || this.newcomers.size === 0 || !this.isQuiet(image())) return;
    const brokers = new Set(this.newcomers);
    let isDecided = false;
    await change((latest) => {
      isDecided = this.isQuiet(latest);
      return isDecided ? planForNewBrokers(latest, brokers) : undefined;
    });
    if (!isDecided) return;
    for (const id of brokers) this.newcomers.delete(id);
    logger.info('replicas-spread', { joined: [...brokers].join(', ') });
  }

  private async growInternalTopics(): Promise<void> {
    const { change, host, image } = this.modules;
    for (const { topic } of this.pendingGrowths()) {
      const plan = (latest: MetadataImage): MetadataRequest | undefined => {
        const growth = this.pendingGrowths().find((one) => one.topic === topic);
        const ids = latest.brokers.map(({ nodeId }) => nodeId);
        const away = new Set(ids.filter((id) => !host.peers.isConnected(id)));
        return growth && planGrowth(latest, growth, away);
      };
      if (plan(image()) !== undefined) await change(plan);
    }
    if (settledEntries(image()).length === 0) return;
    await change((latest) => ({
      kind: 'change-entries',
      set: [],
      removed: settledEntries(latest),
    }));
  }

  /** True if no partition is moving, and no broker is down or about to leave. */
  private isQuiet(image: MetadataImage): boolean {
    return (
      movesOf(image).next().done === true &&
      image.brokers.every(
        ({ nodeId }) =>
          image.brokerState(nodeId) === 'active' && this.has(nodeId, 'been here', SETTLED_MS),
      )
    );
  }
}

function* movesOf(image: MetadataImage) {
  for (const topic of image.topics) {
    for (const { move } of topic.moved?.values() ?? []) {
      if (move !== undefined) yield { topic, target: move.target, before: move.before };
    }
  }
}
