/**
 * Stores an operator's decision to recover, and takes the steps (recovery-steps.ts) until it has
 * finished. The decision is the fence: a recovery is unfinished while this broker has fenced a
 * registered broker that the metadata does not mark as recovered. So it continues after a restart.
 * A decision that fences nobody is stored in the metadata instead.
 */
import type { LostPartition, RecoveryPlan } from '../../api/recovery-plan.ts';
import { messageOf } from '../../base/error-message.ts';
import {
  hasRecoveryEntry,
  RECOVERY_ID,
  unrecoveredBrokers,
} from '../../metadata/fenced-brokers.ts';
import { requireFormed } from '../../metadata/forming.ts';
import { BrokerError } from '../../model/errors.ts';
import type { NodeId } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import type { Timer } from '../../platform/clock.ts';
import type { OperationContext, Recovery } from '../admin-operations/operation-context.ts';
import { takeStep } from './recovery-steps.ts';
import { PARTITIONS_AT_ONCE, Survey } from './survey.ts';

const STEP_MS = 200;
/** How long another broker may pause between its steps before this one takes over. */
const STANDBY_MS = 10_000;

export class RecoveryRunner implements Recovery {
  private readonly context: () => OperationContext;
  private timer: Timer | undefined;
  private step: Promise<RecoveryPlan> | undefined;
  /** Whether an operator has asked this broker. Damaged metadata cannot store a decision. */
  private isConfirmed = false;
  private unreported: LostPartition[] = [];
  private lastFailure: string | undefined;
  private wasUnfinished = false;
  private isStopped = false;

  constructor(context: () => OperationContext) {
    this.context = context;
  }

  get isUnfinished(): boolean {
    const { storedImage, host } = this.context();
    const lost = unrecoveredBrokers(storedImage(), (id) => host.peers.isRemoved(id));
    return this.isConfirmed || lost.length > 0 || hasRecoveryEntry(storedImage());
  }

  get delay(): string | undefined {
    if (this.lastFailure === undefined || !this.isUnfinished) return undefined;
    return `The recovery is delayed. ${this.lastFailure}`;
  }

  /** Call this when the metadata has changed. */
  update(delayMs = STEP_MS): void {
    if (this.isStopped) return;
    const { isUnfinished } = this;
    if (isUnfinished !== this.wasUnfinished) {
      const { importWait } = this.context().archive() ?? {};
      if (isUnfinished) importWait?.recoveryStarted();
      else importWait?.recoveryFinished();
      this.wasUnfinished = isUnfinished;
    }
    if (this.timer !== undefined || !isUnfinished) return;
    this.timer = this.context().clock.setTimer(delayMs, () => {
      this.timer = undefined;
      if (this.isUnfinished) this.nextStep().catch(() => undefined);
    });
  }

  standBy(): void {
    if (this.step !== undefined) return;
    this.lastFailure = undefined;
    this.reschedule(STANDBY_MS);
  }

  stop(): void {
    this.isStopped = true;
    this.timer?.cancel();
  }

  async confirm(lost: readonly NodeId[], archiveWaitMs?: number): Promise<RecoveryPlan> {
    const survey = new Survey(this.context());
    // This checks with every survivor that none of these brokers is running.
    await survey.askAll({ lost, ...(this.isUnfinished && { archiveWaitMs }) });
    const namesMore = survey.unfenced.some((id) => lost.includes(id));
    const plan =
      this.isUnfinished && !namesMore
        ? await this.nextStep()
        : await this.decide(survey, lost, archiveWaitMs);
    const recovered = this.unreported.splice(0, PARTITIONS_AT_ONCE);
    return { ...plan, recovered, isUnfinished: plan.isUnfinished || this.unreported.length > 0 };
  }

  private async decide(
    survey: Survey,
    lost: readonly NodeId[],
    archiveWaitMs: number | undefined,
  ): Promise<RecoveryPlan> {
    const { storedImage, changeEntries, logger } = this.context();
    const unnamed = survey.unfenced.filter((id) => !lost.includes(id));
    if (unnamed.length > 0) {
      // Replacements join as soon as a recovery has finished, and each needs a moment to connect.
      const isRepeated = lost.length > 0 && lost.every((id) => !survey.unfenced.includes(id));
      throw new BrokerError(
        isRepeated ? 'REQUEST_TIMED_OUT' : 'POLICY_VIOLATION',
        `Broker ${unnamed.join(', ')} cannot be reached either; start it, or confirm that it is lost.`,
      );
    }
    const examined = await survey.examineAll();
    const isNeeded =
      this.isUnfinished ||
      examined.some(({ kind }) => ['minority', 'unopened', 'empty'].includes(kind));
    if (!isNeeded || examined[0]!.kind === 'blocked') return survey.planOf(examined, false);
    requireFormed(storedImage(), 'Partitions can be recovered');
    await survey.fence(survey.lost, archiveWaitMs);
    if (survey.unfenced.length === 0 && examined[0]!.kind === 'serving')
      await changeEntries({ set: [{ ...RECOVERY_ID, value: Uint8Array.of(1) }], removed: [] });
    const isStored = survey.unfenced.length > 0 || examined[0]!.kind === 'serving';
    logger.warn('recovery-started', { lost: survey.lost.join(',') });
    this.unreported = [];
    this.isConfirmed = true;
    this.reschedule(STEP_MS);
    return { ...survey.planOf(examined, true), ...(isStored && { isStored }) };
  }

  private nextStep(): Promise<RecoveryPlan> {
    return (this.step ??= this.takeStep().finally(() => {
      this.step = undefined;
      this.reschedule(STEP_MS);
    }));
  }

  private async takeStep(): Promise<RecoveryPlan> {
    const broker = this.context();
    try {
      const plan = await takeStep(broker, this.isConfirmed);
      this.lastFailure = undefined;
      this.unreported.push(...plan.recovered);
      for (const row of plan.recovered) {
        const { broker: leader, endOffset } = row;
        const partition = showTopicPartition(row);
        broker.logger.warn('partition-recovered', { partition, leader, endOffset });
      }
      if (!plan.isUnfinished) {
        this.isConfirmed = false;
        broker.logger.warn('recovery-finished', { unrecovered: plan.partitionCount });
      }
      return plan;
    } catch (error) {
      const reason = messageOf(error);
      if (reason !== this.lastFailure && !this.isStopped)
        broker.logger.warn('recovery-delayed', { reason });
      this.lastFailure = reason;
      throw error;
    }
  }

  private reschedule(delayMs: number): void {
    this.timer?.cancel();
    this.timer = undefined;
    this.update(delayMs);
  }
}
