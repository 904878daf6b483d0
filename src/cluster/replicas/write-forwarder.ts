/**
 * Forwards writes to their leaders. A write waits here while the link to its leader is full, or too
 * many forwarded writes are unanswered (waiting-writes.ts).
 */
import type { ProduceReceipt, ProduceRequest, WriteOrigin } from '../../api/broker-api.ts';
import { onAbort } from '../../base/abort-signal-listeners.ts';
import { BrokerError } from '../../model/errors.ts';
import { term, type NodeId } from '../../model/ids.ts';
import type { ProduceTrace } from '../../model/produce-latency-trace.ts';
import { showTopicPartition, type PartitionId } from '../../model/topic-partition.ts';
import type { Clock } from '../../platform/clock.ts';
import type { ClusterContext } from '../context.ts';
import { RemoteBroker } from '../remote-broker.ts';
import { emptyReceipt } from './partition-service.ts';
import type { Steps, WaitingWrites } from './waiting-writes.ts';

type WriteForwarderModules = Pick<ClusterContext, 'clock' | 'host' | 'lookup' | 'settings'>;

/** A client connection that has forwarded writes. */
interface Connection {
  /** The number by which leaders tell this broker's client connections apart. */
  readonly number: number;
  /** The number of its unanswered writes, by leader. */
  readonly unanswered: Map<NodeId, number>;
}

export class WriteForwarder {
  private readonly self: NodeId;
  private readonly modules: WriteForwarderModules;
  private readonly waiting: WaitingWrites;
  private readonly connections = new WeakMap<WriteOrigin, Connection>();
  private lastNumber = 0;

  constructor(self: NodeId, modules: WriteForwarderModules, waiting: WaitingWrites) {
    this.self = self;
    this.modules = modules;
    this.waiting = waiting;
  }

  forward(request: ProduceRequest, id: PartitionId, leader: NodeId): Promise<ProduceReceipt> {
    const steps = this.write(request, id, leader, this.modules.clock.monotonic());
    return this.waiting.run(request, request.timeoutMs, steps);
  }

  private *write(
    request: ProduceRequest,
    id: PartitionId,
    leader: NodeId,
    sinceMs: number,
  ): Steps<Promise<ProduceReceipt>> {
    const { clock, host, lookup, settings } = this.modules;
    for (;;) {
      if (lookup.known(id) !== leader) throw new BrokerError('NOT_LEADER_OR_FOLLOWER');
      if (host.peers.hasRoomForWrite(leader, showTopicPartition(request))) break;
      yield 'forwarding';
    }
    const startMs = clock.monotonic();
    const waitedMs = Math.floor(startMs - sinceMs);
    const timeoutMs = Math.max(request.timeoutMs - waitedMs, 0);
    const connection = this.connectionOf(request.origin);
    const receipt = new RemoteBroker(host.peers, leader, timeoutMs).produce(
      waitedMs === 0 ? request : { ...request, timeoutMs, waitedMs },
      connection?.number,
    );
    if (request.acks !== 0) {
      if (connection !== undefined) countUntilAnswered(connection, leader, receipt);
      return request.trace === true ? withForwarding(receipt, this.self, clock, startMs) : receipt;
    }
    // Even with acks=0, report that a batch is too large, so that the producer can split it.
    if (request.records.length > settings.writeRules(id.topicId).batchBytesMax) return receipt;
    receipt.catch(() => undefined);
    return Promise.resolve(emptyReceipt(term(0)));
  }

  private connectionOf(origin: ProduceRequest['origin']): Connection | undefined {
    if (typeof origin !== 'object') return undefined;
    if (!this.connections.has(origin)) {
      this.lastNumber = (this.lastNumber % 0xffff_ffff) + 1;
      const connection: Connection = { number: this.lastNumber, unanswered: new Map() };
      this.connections.set(origin, connection);
      if (origin.closed) onAbort(origin.closed, () => this.reportClose(connection));
    }
    return this.connections.get(origin);
  }

  private reportClose({ number, unanswered }: Connection): void {
    for (const [leader, count] of unanswered) {
      if (count === 0) continue;
      const remote = new RemoteBroker(this.modules.host.peers, leader, 0);
      remote.connectionClosed(number).catch(() => undefined);
    }
  }
}

function countUntilAnswered(
  { unanswered }: Connection,
  leader: NodeId,
  response: Promise<unknown>,
): void {
  unanswered.set(leader, (unanswered.get(leader) ?? 0) + 1);
  const answered = (): void => void unanswered.set(leader, unanswered.get(leader)! - 1);
  response.then(answered, answered);
}

/** Adds the forwarding latency to the trace that the leader returns. `by` is this broker. */
async function withForwarding(
  response: Promise<ProduceReceipt>,
  by: NodeId,
  clock: Clock,
  startMs: number,
): Promise<ProduceReceipt> {
  const add = (trace: ProduceTrace): ProduceTrace => ({
    ...trace,
    forwarded: { by, tookMs: clock.monotonic() - startMs },
  });
  try {
    const receipt = await response;
    return receipt.trace === undefined ? receipt : { ...receipt, trace: add(receipt.trace) };
  } catch (error) {
    if (error instanceof BrokerError && error.trace !== undefined) error.trace = add(error.trace);
    throw error;
  }
}
