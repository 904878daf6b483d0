/**
 * A member of the share group, for the duration of one connection. It accepts, releases, rejects
 * and ignores its records at random. Half of the members use locks that last longer than the
 * simulation run, so their records are redelivered only if the brokers notice that the member has
 * gone.
 */
import type { Broker } from '../../../broker/broker.ts';
import { BrokerError } from '../../../model/errors.ts';
import type {
  Acknowledgement,
  AcknowledgeType,
  FetchedPartition,
  ShareRequestKind,
  ShareRequestOf,
  ShareResponseOf,
} from '../../../api/share/requests.ts';
import { GuaranteeViolation } from '../../checkers/checker-base-class.ts';
import type { TimeAndTerm } from '../../checkers/shares/share-group-checkers.ts';
import type { SimRandom } from '../../sim-random.ts';
import { recordsOf } from '../partition-history.ts';
import { TOPIC } from '../plan.ts';
import { checkRefusal, pause, within, type SwarmWorld } from '../shared-simulation-state.ts';
import { ATTEMPTS_MAX, nameOf, QUEUE, type Terms } from './share-group-setup.ts';

interface Job {
  readonly offset: number;
  readonly attempt: number;
}

export interface WorkerContext {
  readonly world: SwarmWorld;
  readonly terms: Terms;
  readonly random: SimRandom;
  readonly memberId: string;
  /** If true, the simulated share consumer accepts every record. */
  readonly isKind: boolean;
  readonly isOver: () => boolean;
}

const WAIT_MS = 1000;
const ANSWER_MS_MAX = 4500;
const LONG_LOCK_MS = 3_600_000;
/** Records whose offset is a multiple of this fail on every attempt. */
const POISON_EVERY = 13;

export class SwarmWorker {
  private readonly shift: WorkerContext;
  private readonly entryBroker: number;
  private readonly broker: Broker;
  private readonly connection = new AbortController();
  private readonly lockMs: number;
  /** If true, the worker talks to the leader directly, as Kafka's clients do. */
  private readonly isDirect: boolean;

  constructor(shift: WorkerContext, entryBroker: number) {
    const { world, random, isKind } = shift;
    this.shift = shift;
    this.isDirect = !isKind && random.chance(0.3);
    const leader = shift.terms.leaderOf(random.integer(0, world.plan.partitions - 1));
    this.entryBroker = this.isDirect ? (leader ?? entryBroker) : entryBroker;
    this.broker = world.fleet.broker(this.entryBroker);
    this.lockMs = isKind || random.chance(0.5) ? LONG_LOCK_MS : random.integer(100, 1000);
  }

  async run(): Promise<void> {
    const { world, memberId, isOver } = this.shift;
    const member = { groupId: QUEUE, memberId, clientId: 'swarm', clientHost: '/swarm' };
    const joined = await this.ask({
      kind: 'heartbeat',
      ...member,
      memberEpoch: 0,
      topics: [TOPIC],
    });
    let shouldContinue = joined !== undefined;
    while (shouldContinue && !isOver()) shouldContinue = await this.work();
    // Close the member's connection, unless its broker has gone down since the member connected.
    // Closing the connection runs the broker's disconnect handlers, and a broker that the
    // simulation has killed must not run any code.
    if (world.fleet.runs(this.entryBroker, this.broker)) this.connection.abort();
  }

  /**
   * Fetches and processes one set of records. Returns false if the worker must close its
   * connection, because it might be holding records that it will never acknowledge.
   */
  private async work(): Promise<boolean> {
    const { world, terms, random, memberId, isKind } = this.shift;
    const asked = terms.asking();
    const recordsMax = isKind ? 100 : random.integer(1, 12);
    const partitions = asked.map((_, partition) => ({ topic: TOPIC, partition }));
    const answer = await this.ask({
      kind: 'fetch',
      groupId: QUEUE,
      memberId,
      recordsMax,
      lockMs: this.lockMs,
      bytesMax: random.chance(0.2) ? 1 : 100_000,
      waitMsMax: isKind ? 100 : WAIT_MS,
      ...(this.isDirect ? { partitions } : { topics: [TOPIC] }),
    });
    if (answer === undefined) return false;
    const found = answer.partitions.map((one) => [one.partition, this.jobsIn(one, asked)] as const);
    const count = found.reduce((sum, [, jobs]) => sum + jobs.length, 0);
    if (count > recordsMax)
      throw new GuaranteeViolation(`a fetch of ${recordsMax} records got ${count}`);
    if (!isKind) await pause(world, random.integer(1, 300));
    if (count === 0) return !this.isDirect || answer.partitions.length < partitions.length;
    if (!isKind && random.chance(0.06)) return false;
    const told = found.map(([partition, jobs]) => this.acknowledge(partition, jobs));
    return (await Promise.all(told)).every(Boolean);
  }

  private jobsIn(
    { partition, batches, acquired, error }: FetchedPartition,
    asked: TimeAndTerm[],
  ): Job[] {
    const { world, terms } = this.shift;
    if (error) checkRefusal(new BrokerError(error.name, error.message), 'share fetch');
    const values = new Map(recordsOf(batches, 0).map(({ offset, value }) => [offset, value]));
    const times = { asked: asked[partition]!, answered: terms.answered(partition) };
    const jobs: Job[] = [];
    for (const { firstOffset, lastOffset, attempt } of acquired) {
      for (let offset = firstOffset; offset <= lastOffset; offset += 1) {
        const [name, value] = [nameOf(partition, offset), values.get(offset)];
        if (value === undefined) throw new GuaranteeViolation(`${name} was acquired, but not sent`);
        world.checks.shares.delivered({ name, value, attempt, ...times }, ATTEMPTS_MAX);
        jobs.push({ offset, attempt });
      }
    }
    return jobs;
  }

  private async acknowledge(partition: number, jobs: readonly Job[]): Promise<boolean> {
    const { world, terms, random, memberId } = this.shift;
    const verdicts = jobs.flatMap((job) => {
      const type = this.typeFor(job);
      const story = world.checks.shares.storyOf(nameOf(partition, job.offset));
      story.mayBeAccepted ||= type === 'accept';
      story.mayBeRejected ||= type === 'reject';
      return type === undefined ? [] : { ...job, type, story };
    });
    if (verdicts.length === 0) return true;
    const acknowledgements = verdicts.map(({ offset, type }): Acknowledgement => {
      const afterMs = type === 'release' && random.chance(0.2) ? random.integer(1, 500) : undefined;
      return { firstOffset: offset, lastOffset: offset, types: [type], afterMs, reason: memberId };
    });
    const partitions = [{ topic: TOPIC, partition, acknowledgements }];
    const answer = await this.ask({ kind: 'acknowledge', groupId: QUEUE, memberId, partitions });
    if (answer === undefined) return false;
    const { error } = answer.partitions[0]!;
    if (error !== undefined) {
      checkRefusal(
        new BrokerError(error.name, error.message),
        'acknowledge',
        'INVALID_RECORD_STATE',
      );
      return this.lockMs < LONG_LOCK_MS;
    }
    const since = terms.answered(partition);
    for (const { type, attempt, story } of verdicts) {
      if (type === 'release') story.floors.push({ since, attempt: attempt + 1 });
      else if (type !== 'renew') story.finished ??= since;
    }
    return true;
  }

  /**
   * Chooses how to acknowledge a record. Returns undefined to send no acknowledgement and let the
   * record's lock expire.
   */
  private typeFor({ offset }: Job): AcknowledgeType | undefined {
    const { random, isKind } = this.shift;
    if (isKind) return 'accept';
    if (this.lockMs < LONG_LOCK_MS && random.chance(0.15)) {
      return random.chance(0.3) ? 'renew' : undefined;
    }
    if (offset % POISON_EVERY === 0 || random.chance(0.15)) return 'release';
    return random.chance(0.05) ? 'reject' : 'accept';
  }

  /** Returns undefined if the request was rejected or got no response. */
  private async ask<Kind extends ShareRequestKind>(
    request: ShareRequestOf<Kind> & { readonly kind: Kind },
  ): Promise<ShareResponseOf<Kind> | undefined> {
    const { world } = this.shift;
    if (!world.fleet.runs(this.entryBroker, this.broker)) return undefined;
    const entryBroker =
      this.isDirect && request.kind !== 'heartbeat' ? this.broker.own : this.broker;
    const answered = entryBroker.share<Kind>(request, this.connection).catch((error: unknown) => {
      checkRefusal(error, request.kind);
      return undefined;
    });
    return within(world, answered, ANSWER_MS_MAX);
  }
}
