/**
 * Forwards writes to their leaders. A write waits here while the link to its leader is full, or too
 * many forwarded writes are unanswered (waiting-writes.ts).
 */
import type { ProduceReceipt, ProduceRequest, WriteOrigin } from '../../api/broker-api.ts';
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

export class WriteForwarder {
  private readonly self: NodeId;
  private readonly modules: WriteForwarderModules;
  private readonly waiting: WaitingWrites;
  /** The numbers by which leaders tell this broker's client connections apart. */
  private readonly numbers = new WeakMap<WriteOrigin, number>();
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
    const timeoutMs = Math.max(request.timeoutMs - Math.floor(startMs - sinceMs), 0);
    const receipt = new RemoteBroker(host.peers, leader, timeoutMs).produce(
      timeoutMs === request.timeoutMs ? request : { ...request, timeoutMs },
      this.numberOf(request.origin),
    );
    if (request.acks !== 0) {
      return request.trace === true ? withForwarding(receipt, this.self, clock, startMs) : receipt;
    }
    // Even with acks=0, report that a batch is too large, so that the producer can split it.
    if (request.records.length > settings.writeRules(id.topicId).batchBytesMax) return receipt;
    receipt.catch(() => undefined);
    return Promise.resolve(emptyReceipt(term(0)));
  }

  private numberOf(origin: ProduceRequest['origin']): number | undefined {
    if (typeof origin !== 'object') return undefined;
    if (!this.numbers.has(origin)) {
      this.lastNumber = (this.lastNumber % 0xffff_ffff) + 1;
      this.numbers.set(origin, this.lastNumber);
    }
    return this.numbers.get(origin);
  }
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
