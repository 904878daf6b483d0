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
  /** `asked` means that the response is still pending. */
  private readonly answers = new Map<NodeId, boolean | 'asked'>();

  constructor(modules: LeaderProxiesModules) {
    this.modules = modules;
    modules.onOpened((peer) => {
      this.answers.delete(peer);
      this.ask(peer);
    });
  }

  /** Undefined if not known yet. */
  has(peer: NodeId): boolean | undefined {
    const answer = this.answers.get(peer);
    if (answer === undefined) this.ask(peer);
    return answer === 'asked' ? undefined : answer;
  }

  private ask(peer: NodeId): void {
    this.answers.set(peer, 'asked');
    this.modules.ask(peer).then(
      () => this.answers.set(peer, true),
      (error: unknown) => {
        const isNone = error instanceof BrokerError && error.errorName === 'UNSUPPORTED_VERSION';
        if (isNone) this.answers.set(peer, false);
        else this.answers.delete(peer);
      },
    );
  }
}
