/**
 * Registers this broker's addresses with the cluster, retrying until the metadata contains them.
 * Also detects when the broker has caught up with everything that was committed before it started.
 */
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { PeerConnections } from '../../host/peers/peer-connections.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { BASE_LEVEL, METADATA_LEVEL } from '../../metadata/metadata-feature-level.ts';
import { isSameRegistration } from '../../metadata/register-broker.ts';
import { messageOf } from '../../base/error-message.ts';
import { retryInBackground } from '../../platform/background-retry.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { MetaProperties } from '../../storage/meta-properties.ts';
import type { Endpoint } from '../advertised-addresses.ts';
import type { ControllerClient } from './controller-client.ts';
import type { DataPlace } from '../../model/data-place.ts';
import { votedDefaultsOf } from '../cluster-defaults.ts';

const RETRY_MS = 100;
const REGISTER_INTERVAL_MS = 5000;

export interface RegistrationModules {
  readonly clock: Clock;
  readonly logger: Logger;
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
  private readonly stopping = new AbortController();

  constructor(config: BrokerConfig, meta: MetaProperties, modules: RegistrationModules) {
    this.config = config;
    this.meta = meta;
    this.modules = modules;
  }

  register(endpoint: Endpoint): void {
    const { signal } = this.stopping;
    if (signal.aborted) return;
    const { peers, admin, image, clock, logger } = this.modules;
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
    let waitMs = 0;
    const warn = (error: unknown) =>
      logger.warn('broker-not-registered', { reason: messageOf(error) });
    void retryInBackground({ clock, signal, delayMs: () => waitMs, warn }, async () => {
      waitMs = RETRY_MS;
      await admin.registerBroker(broker);
      waitMs = REGISTER_INTERVAL_MS;
      this.isDone = true;
      const done = await Promise.all([this.raiseLevel(), this.catchUp()]);
      // An older controller drops the fields that it does not know, so register again until a newer
      // one takes over. If this broker's metadata merely lags, that is harmless.
      const known = image().broker(nodeId);
      return known !== undefined && isSameRegistration(known, broker) && !done.includes(false);
    });
  }

  stop(): void {
    this.stopping.abort();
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
