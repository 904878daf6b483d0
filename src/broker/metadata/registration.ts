/**
 * Tells the cluster where this broker is, again and again until the metadata says so, and finds out when the broker knows
 * everything that was committed before its start.
 */
import type { BrokerConfig } from '../../config/values.ts';
import type { Peers } from '../../host/peers/peers.ts';
import type { MetadataImage } from '../../metadata/image.ts';
import { formatOfLevel, GROUPS_LEVEL, METADATA_LEVEL } from '../../metadata/level.ts';
import { isSameRegistration } from '../../metadata/register-broker.ts';
import type { Clock, Timer } from '../../platform/clock.ts';
import type { MetaProperties } from '../../storage/meta-properties.ts';
import type { Endpoint } from '../endpoint.ts';
import type { MetadataAdmin } from './metadata-admin.ts';

const RETRY_MS = 100;
const AGAIN_MS = 5000;

export interface RegistrationModules {
  readonly clock: Clock;
  readonly peers: Pick<Peers, 'address' | 'announce'>;
  readonly admin: Pick<MetadataAdmin, 'raiseLevel' | 'registerBroker'>;
  readonly image: () => MetadataImage;
  /** Rejects while the metadata has no leader, or takes long to apply. */
  readonly metadataCaughtUp: () => Promise<unknown>;
  /** Called once, after the first success of `metadataCaughtUp`. */
  readonly caughtUp: () => void;
}

export class Registration {
  /** Whether the metadata has taken this broker's registration since its start. */
  isDone = false;
  private readonly config: BrokerConfig;
  private readonly meta: MetaProperties;
  private readonly modules: RegistrationModules;
  private timer: Timer | undefined;
  private isCaughtUp = false;
  private stopped = false;

  constructor(config: BrokerConfig, meta: MetaProperties, modules: RegistrationModules) {
    this.config = config;
    this.meta = meta;
    this.modules = modules;
  }

  /**
   * Whether the cluster has the level of the new kinds of groups, or is about to. A client asks once which requests there are,
   * so a broker must say it right after its start too. Until its metadata is there, its data directory knows.
   */
  get hasModernGroups(): boolean {
    const { formatVersion, metadataLevel = 0 } = this.meta;
    if (Math.max(this.modules.image().level, metadataLevel) >= GROUPS_LEVEL) return true;
    return !this.isCaughtUp && formatVersion >= formatOfLevel(GROUPS_LEVEL);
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
      ...(rack === undefined ? {} : { rack }),
    };
    admin.registerBroker(broker).then(
      async () => {
        this.isDone = true;
        const done = await Promise.all([this.raiseLevel(), this.catchUp()]);
        const known = image().broker(nodeId);
        const isWhole = known !== undefined && isSameRegistration(known, broker);
        // An older broker that leads the metadata leaves out what it does not know, until a newer one follows it. Or the
        // answer was faster than the log; then the same once more changes nothing.
        if (!isWhole || done.includes(false)) this.again(AGAIN_MS, endpoint);
      },
      () => this.again(RETRY_MS, endpoint),
    );
  }

  stop(): void {
    this.stopped = true;
    this.timer?.cancel();
  }

  private again(afterMs: number, endpoint: Endpoint): void {
    if (this.stopped) return;
    this.timer = this.modules.clock.setTimer(afterMs, () => this.register(endpoint));
  }

  /** False if it has to be tried again. */
  private async catchUp(): Promise<boolean> {
    if (this.isCaughtUp) return true;
    this.isCaughtUp = await this.modules.metadataCaughtUp().then(
      () => true,
      () => false,
    );
    if (this.isCaughtUp) this.modules.caughtUp();
    return this.isCaughtUp;
  }

  /** A new cluster has no older broker that might return. Its last broker to register raises the level. False: once more. */
  private async raiseLevel(): Promise<boolean> {
    const { metadataLevel = 0, voters } = this.meta;
    if (metadataLevel === 0 || this.modules.image().level > 0) return true;
    return this.modules.admin.raiseLevel(metadataLevel, voters.length).then(
      () => true,
      () => false,
    );
  }
}
