import type { BrokerApi } from '../../api/broker-api.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import type { MultiRaftHost } from '../../host/multi-raft-host.ts';
import type { Clock } from '../../platform/clock.ts';
import type { Logger } from '../../platform/logger.ts';
import type { MetaProperties } from '../../storage/meta-properties.ts';
import type { ControllerClient } from '../../cluster/metadata/controller-client.ts';
import type { MetadataPartition } from '../../cluster/metadata/metadata-partition.ts';
import type { Network } from '../../platform/network.ts';

/**
 * The components of a running broker that the cluster formation code uses. That code is loaded only
 * when it is needed.
 */
export interface MemberParts {
  readonly config: BrokerConfig;
  readonly meta: MetaProperties;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly network: Network;
  readonly host: MultiRaftHost;
  readonly admin: ControllerClient;
  readonly metadata: Pick<MetadataPartition, 'image' | 'storedImage'>;
  readonly broker: Pick<BrokerApi, 'listOffsets'>;
  /**
   * Resolves when this broker's metadata contains everything that was committed before the call.
   */
  readonly caughtUp: () => Promise<void>;
  /** True once the controller has accepted this broker's registration since startup. */
  readonly isRegistered: () => boolean;
}
