import { uuidToText } from '../../../src/base/kafka-uuid-base64url.ts';
import { METADATA_LEVEL } from '../../../src/metadata/metadata-feature-level.ts';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import type { BrokerConfig } from '../../../src/config/resolved-config.ts';
import { MetadataController } from '../../../src/metadata/metadata-controller.ts';
import type { MetadataContext } from '../../../src/metadata/controller-handler-types.ts';
import { type MetadataChange, MetadataImage } from '../../../src/metadata/metadata-image.ts';
import type { BrokerRegistration } from '../../../src/metadata/entities.ts';
import type {
  MetadataRequest,
  MetadataResponse,
} from '../../../src/metadata/controller-requests.ts';
import { BrokerError, type ErrorName } from '../../../src/model/errors.ts';
import { nodeId, uuid, type Uuid } from '../../../src/model/ids.ts';

export function idOf(number: number): Uuid {
  const bytes = new Uint8Array(16);
  new DataView(bytes.buffer).setUint32(12, number);
  return uuid(uuidToText(bytes));
}

export function brokerOf(number: number): BrokerRegistration {
  return {
    nodeId: nodeId(number),
    directoryId: idOf(1000 + number),
    host: `broker-${number}`,
    httpPort: 8080,
    peerPort: 9090,
  };
}

export function configOf(settings: Record<string, unknown> = {}): BrokerConfig {
  return resolveBrokerConfig([{ origin: 'test', settings }]);
}

export function contextOf(
  settings: Record<string, unknown> = {},
  unreachable: readonly number[] = [],
): MetadataContext {
  return {
    config: configOf(settings),
    unreachable: new Set(unreachable.map(nodeId)),
    metadataMembers: new Set(),
  };
}

/**
 * An in-memory stand-in for the metadata partition. It passes each request to the controller, and
 * immediately applies the resulting records to `image`.
 */
export class Metadata {
  image = new MetadataImage();
  context = contextOf();
  nowMs = 0;
  readonly log: Uint8Array[] = [];
  readonly changes: MetadataChange[] = [];
  private topicIds = 0;

  constructor(brokerCount = 3) {
    for (let i = 1; i <= brokerCount; i += 1) {
      this.handle({ kind: 'register-broker', broker: brokerOf(i) });
    }
  }

  /** A cluster whose brokers all support the newest metadata level. */
  static upgraded(brokerCount: number): Metadata {
    const metadata = new Metadata(0);
    for (let i = 1; i <= brokerCount; i += 1) {
      metadata.handle({
        kind: 'register-broker',
        broker: { ...brokerOf(i), level: METADATA_LEVEL },
      });
    }
    metadata.handle({ kind: 'finalize-upgrade', isAutomatic: false });
    return metadata;
  }

  handle(request: MetadataRequest): MetadataResponse {
    const { response, records } = new MetadataController(this.image).handle(request, this.context);
    for (const record of records) {
      this.log.push(record);
      this.changes.push(this.image.replay(record, this.nowMs));
    }
    return response;
  }

  create(
    name: string,
    partitionCount?: number,
    replicationFactor?: number,
    configs: Record<string, string> = {},
  ): MetadataResponse {
    this.topicIds += 1;
    return this.handle({
      kind: 'create-topic',
      topicId: idOf(this.topicIds),
      name,
      ...(partitionCount === undefined ? {} : { partitionCount }),
      ...(replicationFactor === undefined ? {} : { replicationFactor }),
      configs,
    });
  }

  /**
   * Runs a request that is expected to be rejected, and returns its error. Throws if the request
   * succeeds or writes a metadata record.
   */
  refusal(request: MetadataRequest | (() => unknown)): { error: ErrorName; message: string } {
    const before = this.log.length;
    try {
      if (typeof request === 'function') request();
      else this.handle(request);
    } catch (error) {
      if (!(error instanceof BrokerError)) throw error;
      if (this.log.length !== before)
        throw new Error('a refused request wrote a record', { cause: error });
      return { error: error.errorName, message: error.message };
    }
    throw new Error('the request was not refused');
  }
}
