/**
 * Registers this broker's addresses with the cluster, retrying until the metadata contains them.
 * Also detects when the broker has caught up with everything that was committed before it started.
 */
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { PeerConnections } from '../../host/peers/peer-connections.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { BASE_LEVEL, METADATA_LEVEL } from '../../metadata/metadata-feature-level.ts';
import { isSameRegistration } from '../../metadata/register-broker.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { MetaProperties } from '../../storage/meta-properties.ts';
import type { Endpoint } from '../advertised-addresses.ts';
import type { ControllerClient } from './controller-client.ts';
import type { DataPlace } from '../../model/data-place.ts';
import { votedDefaultsOf } from '../cluster-defaults.ts';

const RETRY_MS = 100;
const REGISTER_INTERVAL_MS = 5000;

export interface RegistrationModules {
  readonly clock: Clock;
  readonly place?: DataPlace | undefined;
  readonly peers: Pick<PeerConnections, 'address' | 'announce'>;
  readonly admin: Pick<ControllerClient, 'raiseLevel' | 'raiseToBaseLevel' | 'registerBroker'>;
  readonly image: () => MetadataImage;
  /**
   * Waits for this broker's metadata to catch up. Rejects if the metadata partition has no leader,
   * or if applying its log takes too long.
   */
  readonly metadataCaughtUp: () => Promise<unknown>;
  /** Called once, after the first success of `metadataCaughtUp`. */
  readonly caughtUp: () => void;
}

export class Registration {
  /** True once the controller has accepted this broker's registration since startup. */
  isDone = false;
  /** True once this broker has applied all metadata that was committed before it started. */
  isCaughtUp = false;
  private readonly config: BrokerConfig;
  private readonly meta: MetaProperties;
  private readonly modules: RegistrationModules;
  private timer: Timer | undefined;
  private stopped = false;

  constructor(config: BrokerConfig, meta: MetaProperties, modules: RegistrationModules) {
    this.config = config;
    this.meta = meta;
    this.modules = modules;
  }

  register(endpoint: Endpoint): void {
    if (this.stopped) return;
    this.timer = undefined;
    const { peers, admin, image } = this.modules;
    const { nodeId, directoryId } = this.meta;
    const peerPort = this.config.advertisedPeerPort ?? peers.address.port;
    peers.announce({ host: endpoint.host, port: peerPort }, peers.address);
    const { brokerRack: rack } = this.config;
    const broker = {
      nodeId,
      directoryId,
      ...endpoint,
      peerPort,
      level: METADATA_LEVEL,
      place: this.modules.place,
      defaults: votedDefaultsOf(this.config),
      ...(rack === undefined ? {} : { rack }),
    };
    admin.registerBroker(broker).then(
      async () => {
        this.isDone = true;
        const done = await Promise.all([this.raiseLevel(), this.catchUp()]);
        const known = image().broker(nodeId);
        const isWhole = known !== undefined && isSameRegistration(known, broker);
        // Register again if the metadata lacks part of this broker's registration. That happens
        // when an older controller drops fields that it does not know, so keep retrying until a
        // newer controller takes over.
        //
        // The metadata might also just be lagging on this broker. The extra registration is
        // harmless in that case.
        if (!isWhole || done.includes(false))
          this.scheduleRegistration(REGISTER_INTERVAL_MS, endpoint);
      },
      () => this.scheduleRegistration(RETRY_MS, endpoint),
    );
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
  }

  private scheduleRegistration(afterMs: number, endpoint: Endpoint): void {
    if (this.stopped) return;
    this.timer = this.modules.clock.setTimer(afterMs, () => this.register(endpoint));
  }

  /**
   * Waits for this broker's metadata to catch up. Returns false if that failed and must be retried.
   */
  private async catchUp(): Promise<boolean> {
    if (this.isCaughtUp) return true;
    this.isCaughtUp = await this.modules.metadataCaughtUp().then(
      () => true,
      () => false,
    );
    if (this.isCaughtUp) this.modules.caughtUp();
    return this.isCaughtUp;
  }

  /**
   * Asks the controller for the metadata level that needs no operator. A new cluster gets that of its
   * founders once they have all registered, and an older cluster gets `BASE_LEVEL`. Returns false if
   * the call must be retried.
   */
  private async raiseLevel(): Promise<boolean> {
    const { admin, image } = this.modules;
    const { metadataLevel = 0, voters } = this.meta;
    try {
      if (metadataLevel > 0 && image().level === 0)
        await admin.raiseLevel(metadataLevel, voters.length);
      if (Math.max(metadataLevel, image().level) < BASE_LEVEL) await admin.raiseToBaseLevel();
      return true;
    } catch {
      return false;
    }
  }
}
