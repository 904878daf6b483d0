/**
 * Tracks which other brokers can act as a proxy, that is, accept a Kafka client's requests for any
 * partition and forward them to the leader. Older builds cannot, so each broker is queried when a
 * connection to it opens.
 */
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';

export interface LeaderProxiesModules {
  readonly onOpened: (listener: (peer: NodeId) => void) => void;
  /** Rejects with UNSUPPORTED_VERSION if the peer cannot act as a proxy. */
  readonly ask: (peer: NodeId) => Promise<void>;
}

export class LeaderProxies {
  private readonly modules: LeaderProxiesModules;
  /**
   * Whether each peer can act as a proxy. The value is 'asked' while the peer's response is
   * pending.
   */
  private readonly responses = new Map<NodeId, boolean | 'asked'>();

  constructor(modules: LeaderProxiesModules) {
    this.modules = modules;
    modules.onOpened((peer) => {
      this.responses.delete(peer);
      this.ask(peer);
    });
  }

  /** Returns whether the peer can act as a proxy, or undefined if that is not known yet. */
  has(peer: NodeId): boolean | undefined {
    const response = this.responses.get(peer);
    if (response === undefined) this.ask(peer);
    return response === 'asked' ? undefined : response;
  }

  private ask(peer: NodeId): void {
    this.responses.set(peer, 'asked');
    this.modules.ask(peer).then(
      () => this.responses.set(peer, true),
      (error: unknown) => {
        const isNone = error instanceof BrokerError && error.errorName === 'UNSUPPORTED_VERSION';
        if (isNone) this.responses.set(peer, false);
        else this.responses.delete(peer);
      },
    );
  }
}
