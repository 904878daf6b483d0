/**
 * Notifies coordinators when a member's connection ends. A killed process closes its connections,
 * whereas a network failure leaves them silent. Only the broker that held the connection can tell
 * the two cases apart.
 */
import type { GroupCallOptions } from '../../api/broker-api.ts';
import type { ClientGoneRequest, ConnectionEnd, GroupRequest } from '../../api/group/requests.ts';

type Membership = Pick<ClientGoneRequest, 'groupId' | 'memberId' | 'returnsSoon'>;

/**
 * The maximum number of group memberships tracked per connection. Consumers of several groups may
 * share a connection.
 */
const MEMBERSHIPS_MAX = 32;
const CONNECTION_ENDS: ReadonlySet<unknown> = new Set<ConnectionEnd>(['closed', 'silent']);

export class DisconnectWatcher {
  private readonly notify: (request: ClientGoneRequest) => Promise<unknown>;
  private readonly bySignal = new WeakMap<AbortSignal, Map<string, Membership>>();

  constructor(notify: (request: ClientGoneRequest) => Promise<unknown>) {
    this.notify = notify;
  }

  /**
   * Remembers which group member sent this request, so that its coordinator can be notified when
   * the connection ends. `signal` is aborted at that moment. No notification is sent if the broker
   * closed the connection itself.
   */
  track(request: GroupRequest, { signal, returnsSoon = false }: GroupCallOptions): void {
    if (signal === undefined || signal.aborted) return;
    const { kind } = request;
    if (kind !== 'heartbeat' && kind !== 'sync' && kind !== 'join' && kind !== 'consumer-heartbeat')
      return;
    const { groupId, memberId } = request;
    // Skip a member that is joining for the first time, because it has no member id yet.
    if (memberId === '') return;
    const known = this.bySignal.get(signal) ?? this.watch(signal);
    const name = JSON.stringify([groupId, memberId]);
    if (known.has(name)) return;
    known.set(name, { groupId, memberId, ...(returnsSoon ? { returnsSoon } : {}) });
    if (known.size > MEMBERSHIPS_MAX) known.delete(known.keys().next().value!);
  }

  private watch(signal: AbortSignal): Map<string, Membership> {
    const memberships = new Map<string, Membership>();
    this.bySignal.set(signal, memberships);
    const onDisconnect = (): void => {
      const how = signal.reason;
      if (!isConnectionEnd(how)) return;
      for (const membership of memberships.values()) {
        // If this fails, the coordinator waits for the full session timeout.
        this.notify({ kind: 'client-gone', ...membership, how }).catch(() => undefined);
      }
    };
    signal.addEventListener('abort', onDisconnect, { once: true });
    return memberships;
  }
}

function isConnectionEnd(reason: unknown): reason is ConnectionEnd {
  return CONNECTION_ENDS.has(reason);
}
