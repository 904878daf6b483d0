/**
 * A simulated group member that uses the new consumer protocol (KIP-848). To exercise the
 * coordinator, it omits unchanged fields from some heartbeats, ignores some responses as if they
 * were lost, and delays revoking its partitions.
 */
import type { AssignedTopic, ConsumerHeartbeatRequest } from '../../../api/group/requests.ts';
import { GuaranteeViolation } from '../../checkers/checker-base-class.ts';
import { TOPIC } from '../plan.ts';
import { pause } from '../shared-simulation-state.ts';
import { HEARTBEAT_MS, REBALANCE_MS, SwarmMember, type MemberSetting } from './swarm-member.ts';

/**
 * The probability that the member ignores a response with a new assignment, as if the response had
 * been lost. This tests whether the coordinator resends the assignment.
 *
 * The member keeps doing this after fault injection has ended, so that the run's final assignment
 * can be lost too. Losing an earlier assignment would not expose a bug, because the next rebalance
 * replaces that assignment anyway.
 */
const LOST_ASSIGNMENT_CHANCE = 0.3;
const LOST_RESPONSE_CHANCE = 0.1;

export class ConsumerProtocolMember extends SwarmMember {
  private assignment: readonly AssignedTopic[] = [];
  private sendsNext: 'all' | 'owned' | 'nothing' = 'all';
  /**
   * If true, the member acts like Flotilla's client: it sends its heartbeats through any broker,
   * and they are long polls. Otherwise it acts like Kafka's clients, which send heartbeats directly
   * to the coordinator at a fixed interval.
   */
  private readonly waits: boolean;
  private readonly subscription: Pick<ConsumerHeartbeatRequest, 'topics' | 'regex'>;

  constructor(setting: MemberSetting) {
    super(setting);
    const { random, name, topics } = setting;
    this.memberId = name;
    this.waits = random.chance(0.5);
    this.subscription =
      !this.waits && random.chance(0.5) ? { regex: `${TOPIC}.*` } : { topics: [...topics.keys()] };
  }

  async step(): Promise<void> {
    const { world, random } = this.setting;
    const request = this.request();
    this.sendsNext = 'all';
    const answer = await this.ask(request, !this.waits);
    if (answer === 'FENCED_MEMBER_EPOCH' && !this.hasStragglers) {
      throw new GuaranteeViolation(
        `${this.memberId} is fenced in epoch ${this.epoch}, and has only lost answers`,
      );
    }
    if (answer === 'FENCED_MEMBER_EPOCH' || answer === 'UNKNOWN_MEMBER_ID') this.take(0, []);
    if (typeof answer !== 'object') return;
    const { memberEpoch, assignment = this.assignment } = answer;
    this.noteAssigned(memberEpoch, partitionsOf(assignment));
    const hasChanged = JSON.stringify(assignment) !== JSON.stringify(this.assignment);
    if (random.chance(hasChanged ? LOST_ASSIGNMENT_CHANCE : LOST_RESPONSE_CHANCE))
      return this.commit();
    if (hasChanged) {
      await pause(
        world,
        random.integer(0, world.isRepairing || random.chance(0.95) ? 200 : 1.5 * REBALANCE_MS),
      );
      await this.commit();
    }
    this.take(memberEpoch, assignment);
    this.sendsNext = this.waits ? 'all' : hasChanged ? 'owned' : 'nothing';
    if (!hasChanged) await pause(world, this.waits ? 1 : answer.heartbeatIntervalMs);
  }

  async leave(): Promise<void> {
    this.take(this.setting.instanceId === undefined ? -1 : -2, []);
    await this.ask(this.request(), !this.waits);
  }

  private take(epoch: number, assignment: readonly AssignedTopic[]): void {
    this.epoch = epoch;
    this.assignment = assignment;
    this.held = partitionsOf(assignment);
  }

  private request(): ConsumerHeartbeatRequest {
    return {
      kind: 'consumer-heartbeat',
      ...this.identity,
      memberEpoch: this.epoch,
      clientId: 'swarm',
      clientHost: '',
      ...(this.sendsNext === 'all' && { ...this.subscription, rebalanceTimeoutMs: REBALANCE_MS }),
      ...(this.sendsNext !== 'nothing' && { owned: this.assignment }),
      ...(this.waits && { waitMs: HEARTBEAT_MS }),
    };
  }
}

function partitionsOf(assignment: readonly AssignedTopic[]) {
  return assignment.flatMap(({ topic, partitions }) =>
    partitions.map((partition) => ({ topic, partition })),
  );
}
