/**
 * The base class for the members of the randomized simulation's consumer group, with either group
 * protocol.
 */
import type { Broker } from '../../../broker/broker.ts';
import type {
  GroupRequestKind,
  GroupRequestOf,
  GroupResponseOf,
} from '../../../api/group/requests.ts';
import type { BrokerError, ErrorName } from '../../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../../model/topic-partition.ts';
import type { SimRandom } from '../../sim-random.ts';
import { checkRefusal, pause, within, type SwarmWorld } from '../shared-simulation-state.ts';

export const GROUP = 'readers';
export const SESSION_MS = 2500;
export const REBALANCE_MS = 2000;
export const HEARTBEAT_MS = 300;

/**
 * How long a member waits for a response. This exceeds the longest time that a JoinGroup request
 * can wait at the coordinator.
 */
const ANSWER_MS_MAX = 3500;
const MAY_COME_LATE: readonly ErrorName[] = ['NETWORK_EXCEPTION', 'REQUEST_TIMED_OUT'];
/**
 * The errors that are expected in response to any request of a member. They occur when the member
 * was too slow, or when another member has taken its instance id.
 */
const OF_MEMBERS: readonly ErrorName[] = [
  'UNKNOWN_MEMBER_ID',
  'FENCED_MEMBER_EPOCH',
  'FENCED_INSTANCE_ID',
  'UNRELEASED_INSTANCE_ID',
  'ILLEGAL_GENERATION',
  'REBALANCE_IN_PROGRESS',
  'STALE_MEMBER_EPOCH',
];

export interface MemberSetting {
  readonly world: SwarmWorld;
  readonly random: SimRandom;
  readonly name: string;
  readonly instanceId: string | undefined;
  /** The subscribed topics, with their known partition counts. */
  readonly topics: ReadonlyMap<string, number>;
}

export abstract class SwarmMember {
  /** The partitions that the member currently considers its own. */
  held: readonly TopicPartition[] = [];
  /** True once another member has taken this member's instance id. */
  isFenced = false;
  protected memberId = '';
  protected epoch = 0;
  protected readonly setting: MemberSetting;
  /**
   * True if an earlier request of this member may still reach the coordinator late, with an
   * outdated list of owned partitions.
   */
  protected hasStragglers = false;
  private coordinator: Broker | undefined;

  constructor(setting: MemberSetting) {
    this.setting = setting;
  }

  /** Sends one heartbeat and acts on the response. */
  abstract step(): Promise<void>;
  abstract leave(): Promise<void>;

  async commit(): Promise<void> {
    const { world, random } = this.setting;
    const tp = this.held[random.integer(0, Math.max(0, this.held.length - 1))];
    if (tp === undefined) return;
    const { memberId, epoch } = this;
    const judge = world.checks.consumers.onlyOwnersCommit.committing(
      memberId,
      epoch,
      showTopicPartition(tp),
    );
    const offsets = [{ ...tp, offset: epoch, metadata: '' }];
    const answer = await this.ask({
      kind: 'commit-offsets',
      ...this.identity,
      generationId: epoch,
      offsets,
      mayWait: epoch % 2 === 0,
    });
    if (answer === undefined || this.hasStragglers) return;
    judge(typeof answer === 'string' ? answer : (answer.partitions[0]!.error ?? 'done'));
  }

  protected get identity(): { groupId: string; memberId: string; groupInstanceId?: string } {
    const { instanceId } = this.setting;
    return {
      groupId: GROUP,
      memberId: this.memberId,
      ...(instanceId && { groupInstanceId: instanceId }),
    };
  }

  protected noteAssigned(epoch: number, partitions: readonly TopicPartition[]): void {
    const { world, instanceId } = this.setting;
    const names = partitions.map(showTopicPartition);
    world.checks.consumers.oneOwnerPerEpoch.assigned(instanceId ?? this.memberId, epoch, names);
    world.checks.consumers.onlyOwnersCommit.assigned(this.memberId, epoch, names);
  }

  /**
   * Sends a request, and returns the response, the error name, or undefined if there was no
   * response. With `isDirect`, the broker does not forward the request, so the member must find the
   * coordinator itself, as Kafka's clients do.
   */
  protected async ask<Kind extends GroupRequestKind>(
    request: GroupRequestOf<Kind> & { readonly kind: Kind },
    isDirect = false,
  ): Promise<GroupResponseOf<Kind> | ErrorName | undefined> {
    const { world, random } = this.setting;
    const isThere =
      isDirect && world.fleet.up.some((id) => world.fleet.broker(id) === this.coordinator);
    const broker = (isThere ? this.coordinator : undefined) ?? world.fleet.pick(random);
    const sent = (isDirect ? broker?.own : broker)?.group<Kind>(request).catch((error: unknown) => {
      checkRefusal(error, request.kind, ...OF_MEMBERS);
      return (error as BrokerError).errorName;
    });
    const answer = sent && (await within(world, sent, ANSWER_MS_MAX));
    if (isDirect) this.coordinator = typeof answer === 'object' ? broker : undefined;
    if (isDirect && answer === 'NOT_COORDINATOR') {
      // The cause might be that __consumer_offsets does not exist yet. For Kafka clients, only
      // FindCoordinator creates that topic, so send one and ignore its response.
      broker?.findCoordinator(GROUP).catch(() => undefined);
    }
    const mayComeLate =
      typeof answer === 'string' ? MAY_COME_LATE.includes(answer) : answer === undefined;
    if (mayComeLate && request.kind !== 'commit-offsets') this.hasStragglers = true;
    if (answer === 'FENCED_INSTANCE_ID') this.isFenced = true;
    if (typeof answer !== 'object') await pause(world, random.integer(5, 100));
    return answer;
  }
}
