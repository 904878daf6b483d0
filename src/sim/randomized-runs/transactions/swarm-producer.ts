/**
 * One simulated transactional producer, from its start until it is fenced or dies. It uses either
 * version of the transaction protocol.
 *
 * With version 2 (KIP-890), it is safe to duplicate any request at any time.
 *
 * With version 1, the producer epoch stays the same across transactions. A delayed EndTxn, offset
 * commit or aborted batch would then be applied to the next transaction. So if such a request might
 * still be in flight, the producer gets a new epoch before it continues.
 */
import { BrokerError } from '../../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../../model/topic-partition.ts';
import type { ProducerIdentity, TransactionOutcome } from '../../../model/transaction-types.ts';
import { BatchBuilder } from '../../../record/batch-builder.ts';
import type { TransactionalProducer } from '../../../api/transaction/requests.ts';
import type { LedgerEntry } from '../../checkers/transactions/transaction-history.ts';
import type { SimRandom } from '../../sim-random.ts';
import type { TableRecord } from '../short-lived-keys.ts';
import { BALANCES } from '../plan.ts';
import { pause, type SwarmWorld } from '../shared-simulation-state.ts';
import { RetryingCaller, type Call, type Result } from './retrying-caller.ts';
import { BALANCES_PARTITION, INPUT, OUTPUT_PARTITIONS } from './topics.ts';

const TIMEOUT_MS = [400, 3000] as const;
const PRODUCE_TIMEOUT_MS = 2000;
const KEYS = 8;
const CHANCES = {
  death: 0.015,
  offsets: 0.5,
  commit: 0.65,
  /**
   * The probability that the producer aborts a transaction without waiting for its last write to
   * complete.
   */
  haste: 0.4,
  copy: 0.15,
  deletion: 0.2,
};

export class SwarmProducer {
  private readonly world: SwarmWorld;
  private readonly random: SimRandom;
  private readonly caller: RetryingCaller;
  private readonly transactionalId: string;
  private readonly protocol: 1 | 2;
  private readonly timeoutMs: number;
  private identity: ProducerIdentity | undefined;
  private sequences = new Map<string, number>();
  /** The writes of the current transaction. */
  private writes: Call<unknown>[] = [];

  constructor(world: SwarmWorld, transactionalId: string, random: SimRandom) {
    this.world = world;
    this.random = random;
    this.caller = new RetryingCaller(world, random);
    this.transactionalId = transactionalId;
    this.protocol = random.chance(0.5) ? 1 : 2;
    this.timeoutMs = random.integer(...TIMEOUT_MS);
  }

  async run(): Promise<void> {
    const { world, random, caller } = this;
    if (!(await this.takeEpoch())) return;
    while (await this.transact(world.checks.transactions.ledger.begin())) {
      if (this.protocol === 1 && caller.hasStragglers && !(await this.takeEpoch())) return;
      // Sometimes skip the pause, so that the delayed requests of this transaction arrive during
      // the next one.
      if (random.chance(0.6))
        await pause(world, Math.min(world.pace, 10) * random.integer(20, 250));
    }
  }

  /**
   * Runs one random transaction. Returns false if the producer cannot continue with another one.
   */
  private async transact(transaction: LedgerEntry): Promise<boolean> {
    const { world, random } = this;
    this.writes = [];
    for (let steps = random.integer(1, 3); steps > 0; steps -= 1) {
      const written = this.drawPartitions().map((tp) => this.write(transaction, tp));
      if ((await Promise.all(written)).includes(false)) return false;
      await pause(world, random.integer(0, random.chance(0.1) ? 600 : 30));
    }
    if (random.chance(CHANCES.offsets) && !(await this.sendOffset(transaction))) return false;
    if (random.chance(CHANCES.death)) return false;
    if (random.chance(CHANCES.commit)) return this.end(transaction, 'commit');
    return random.chance(CHANCES.haste)
      ? this.abortEarly(transaction)
      : this.end(transaction, 'abort');
  }

  /**
   * Picks the partitions to write to. At least one of them is not compacted, so that a checker can
   * treat a missing record as proof that the transaction was aborted. A compacted partition gives
   * no such proof, because compaction might have removed the record.
   */
  private drawPartitions(): TopicPartition[] {
    const { world, random } = this;
    const outputs = random.chance(0.3) ? OUTPUT_PARTITIONS : [this.drawOutput()];
    const hasKeys = world.plan.hasCompaction && random.chance(0.7);
    return hasKeys ? [...outputs, BALANCES_PARTITION] : outputs;
  }

  private drawOutput(): TopicPartition {
    return OUTPUT_PARTITIONS[this.random.integer(0, OUTPUT_PARTITIONS.length - 1)]!;
  }

  private async takeEpoch(): Promise<boolean> {
    const { transactionalId, timeoutMs, identity: current } = this;
    const request = {
      kind: 'init',
      transactionalId,
      timeoutMs,
      ...(current && { current }),
    } as const;
    const { answer } = await this.caller.ask({
      what: 'init',
      send: (broker) => broker.transaction(request),
    });
    if (answer === undefined) return false;
    this.caller.hasStragglers = false;
    this.become(answer);
    return true;
  }

  private become({ producerId, producerEpoch }: ProducerIdentity): void {
    if (producerEpoch !== this.identity?.producerEpoch) this.sequences = new Map();
    this.identity = { producerId, producerEpoch };
  }

  private get named(): TransactionalProducer {
    return { ...this.identity!, transactionalId: this.transactionalId };
  }

  /**
   * Adds partitions to the transaction. With transaction protocol version 2 (KIP-890), the produce
   * request adds them implicitly.
   */
  private async add(partitions: readonly TopicPartition[], groupId?: string): Promise<boolean> {
    if (this.protocol === 2) return true;
    const group = groupId === undefined ? {} : { groupId };
    const request = { kind: 'add', ...this.named, partitions, ...group } as const;
    const { answer } = await this.caller.ask({
      what: 'add',
      send: (broker) => broker.transaction(request),
    });
    return answer !== undefined;
  }

  private async write(transaction: LedgerEntry, tp: TopicPartition): Promise<boolean> {
    if (!(await this.add([tp]))) return false;
    const write = this.nextWrite(transaction, tp);
    this.writes.push(write);
    return (await this.ask(write)).answer !== undefined;
  }

  private nextWrite(transaction: LedgerEntry, tp: TopicPartition): Call<number> {
    const { world, transactionalId } = this;
    const name = showTopicPartition(tp);
    const records = this.drawRecords(transaction, tp);
    const baseSequence = this.sequences.get(name) ?? 0;
    this.sequences.set(name, baseSequence + records.length);
    const { producerId: id, producerEpoch: epoch } = this.named;
    const builder = new BatchBuilder({
      kind: 'transactional',
      producer: { id, epoch, baseSequence },
    });
    const encoder = new TextEncoder();
    for (const { key, value } of records) {
      builder.append({
        key: encoder.encode(key),
        value: value === null ? null : encoder.encode(value),
        timestampMs: Math.floor(world.simulation.now),
      });
    }
    const batch = builder.finish();
    const request = {
      ...tp,
      acks: -1 as const,
      timeoutMs: PRODUCE_TIMEOUT_MS,
      transaction: { transactionalId, addsPartition: this.protocol === 2 },
    };
    let hasReceipt = false;
    const send: Call<number>['send'] = async (broker) => {
      const { baseOffset } = await broker.produce({ ...request, records: batch.slice() });
      // Record only the offsets from the first acknowledgment. If a broker wrongly appends a retry
      // as a new batch, the duplicate records have unrecorded offsets, so a checker reports them.
      if (hasReceipt) return baseOffset;
      hasReceipt = true;
      const acknowledged = world.checks.transactions.ledger.recordsIn(name);
      for (const [at, record] of records.entries()) {
        acknowledged.set(baseOffset + at, { ...record, transaction });
      }
      return baseOffset;
    };
    return { what: `write of transaction ${transaction.serial} to ${name}`, send };
  }

  private drawRecords({ serial }: LedgerEntry, { topic }: TopicPartition): TableRecord[] {
    const { random } = this;
    return Array.from({ length: random.integer(1, 3) }, () => ({
      key: `k${random.integer(1, KEYS)}`,
      value:
        topic === BALANCES && random.chance(CHANCES.deletion)
          ? null
          : `t${serial}-${random.uint32()}-`.padEnd(random.integer(10, 150), 'x'),
    }));
  }

  private async sendOffset(transaction: LedgerEntry): Promise<boolean> {
    const groupId = this.transactionalId;
    if (!(await this.add([], groupId))) return false;
    this.world.checks.transactions.ledger.sendersTo(groupId).push(transaction);
    const request = {
      ...({ kind: 'commit-offsets', groupId, generationId: -1, memberId: '' } as const),
      offsets: [{ ...INPUT, offset: transaction.serial, metadata: '' }],
      transaction: { ...this.named, addsPartition: this.protocol === 2 },
    };
    const { answer } = await this.ask({
      what: `offset of transaction ${transaction.serial}`,
      send: async (broker) => {
        const { error } = (await broker.group(request)).partitions[0]!;
        if (error !== undefined) throw new BrokerError(error);
        return true;
      },
    });
    return answer !== undefined;
  }

  /**
   * Aborts the transaction while a write is still in flight. The write may arrive before the abort,
   * between the coordinator's abort record and the marker, or after both.
   */
  private async abortEarly(transaction: LedgerEntry): Promise<boolean> {
    const { world, random, caller } = this;
    const tp = this.drawOutput();
    if (!(await this.add([tp]))) return false;
    const write = this.nextWrite(transaction, tp);
    if (this.protocol === 2) {
      caller.sendLate(write);
      return this.end(transaction, 'abort');
    }
    const [written, shouldContinue] = await Promise.all([
      pause(world, random.integer(0, 30)).then(() =>
        caller.ask({ ...write, mayBe: ['TRANSACTION_ABORTABLE'] }),
      ),
      this.end(transaction, 'abort'),
    ]);
    // If the write was not acknowledged, the producer does not know which sequence number the
    // broker expects next. Setting this flag makes the producer get a new epoch, which resets its
    // sequence numbers.
    if (written.answer === undefined) caller.hasStragglers = true;
    return shouldContinue;
  }

  private async end(transaction: LedgerEntry, outcome: TransactionOutcome): Promise<boolean> {
    const { allOrNothing } = this.world.checks.transactions;
    if (outcome === 'commit') transaction.told = 'asked to commit';
    else allOrNothing.told(transaction, 'aborted');
    const request = {
      kind: 'end',
      ...this.named,
      outcome,
      raisesEpoch: this.protocol === 2,
    } as const;
    const result = await this.ask({
      what: `${outcome} of transaction ${transaction.serial}`,
      send: (broker) => broker.transaction(request),
    });
    if ('isCertain' in result) {
      if (result.isCertain) allOrNothing.told(transaction, 'aborted');
      return false;
    }
    this.become(result.answer);
    if (outcome === 'abort') return true;
    allOrNothing.told(transaction, 'committed');
    // Send late duplicates of some committed batches. In both transaction protocols, the sequence
    // numbers make such a duplicate harmless.
    for (const write of this.writes) {
      if (this.random.chance(CHANCES.copy)) this.caller.sendLate(write);
    }
    return true;
  }

  private async ask<Answer>(call: Call<Answer>): Promise<Result<Answer>> {
    const result = await this.caller.ask(call);
    if (this.protocol === 2 && this.random.chance(CHANCES.copy)) this.caller.sendLate(call);
    return result;
  }
}
