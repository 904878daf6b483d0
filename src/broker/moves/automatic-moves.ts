/**
 * Moves that the leader of the metadata partition orders by itself.
 *
 * - Replicas spread to a broker that joined, if `auto.balance` allows it: once for each broker, and only while nothing else
 *   is going on. So it never undoes what a person ordered, and cannot swing to and fro.
 * - If a broker dies before it has its copy, the copy goes to another one, unless a person named the broker.
 */
import type { Host } from '../../host/host.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { planForNewBrokers, planWithout } from '../../metadata/plan-automatic-moves.ts';
import type { MetadataRequest } from '../../metadata/requests.ts';
import type { NodeId } from '../../model/ids.ts';
import { partitionKey } from '../../model/topic-partition.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import { METADATA_PARTITION } from '../metadata/metadata-partition.ts';

export interface AutomaticMovesModules {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly host: Pick<Host, 'peers' | 'replica'>;
  readonly image: () => MetadataImage;
  /** auto.balance */
  readonly isAutomatic: boolean;
  /** The request is made from the image in which all earlier changes are. */
  readonly change: (plan: (image: MetadataImage) => MetadataRequest | undefined) => Promise<void>;
}

const LOOK_MS = 5000;
/** All brokers must have been connected for so long. Whoever adds several brokers gets one plan for all of them. */
const SETTLED_MS = 30_000;
/** Longer than a restart with a long recovery. The partition keeps its former replicas meanwhile, so nothing is urgent. */
const LOST_MS = 5 * 60_000;

interface Presence {
  readonly isConnected: boolean;
  readonly sinceMs: number;
}

export class AutomaticMoves {
  private readonly modules: AutomaticMovesModules;
  private readonly presences = new Map<NodeId, Presence>();
  /** Undefined until this broker's metadata is as new as that of the others. */
  private known: Set<NodeId> | undefined;
  /** Brokers that joined and that no move has gone to yet. Every broker keeps count, since any may lead next. */
  private readonly newcomers = new Set<NodeId>();
  private timer: Timer | undefined;
  private isAsking = false;

  constructor(modules: AutomaticMovesModules) {
    this.modules = modules;
  }

  start(): void {
    this.timer = this.modules.clock.setTimer(LOOK_MS, () => {
      this.start();
      void this.look();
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
      // Later topics are spread over all brokers anyway, unless somebody placed them.
      if (image.partitionCount > 0) newcomers.add(nodeId);
    }
    if (newcomers.size === 0) return;
    for (const id of newcomers) if (image.brokerState(id) !== 'active') newcomers.delete(id);
    for (const { target } of movesOf(image)) {
      for (const { nodeId } of target) newcomers.delete(nodeId);
    }
  }

  private async look(): Promise<void> {
    const { host, image } = this.modules;
    if (host.replica(partitionKey(METADATA_PARTITION))?.isServing !== true || image().level === 0) {
      this.presences.clear();
      return;
    }
    this.observe();
    if (this.isAsking) return;
    this.isAsking = true;
    try {
      await this.replaceLost();
      await this.welcome();
    } catch (error) {
      // The next look tries again.
      const reason = error instanceof Error ? error.message : String(error);
      this.modules.logger.warn('move-not-ordered', { reason });
    } finally {
      this.isAsking = false;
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

  private async welcome(): Promise<void> {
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

  /** Nothing moves, and no broker is away or about to leave. */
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
  for (const { moved } of image.topics) {
    for (const { move } of moved?.values() ?? []) if (move !== undefined) yield move;
  }
}
