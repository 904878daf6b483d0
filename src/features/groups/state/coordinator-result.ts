/** The result of one call to the coordinator: replies, records and events. */
import type { BrokerError } from '../../../model/errors.ts';
import type { ProducerIdentity, TransactionMarker } from '../../../model/transaction-types.ts';
import type { GroupRecord } from './records.ts';
import type { ConnectionEnd, GroupResponse } from '../../../api/group/requests.ts';

export type Reply =
  | { readonly token: number; readonly response: GroupResponse }
  | { readonly token: number; readonly error: BrokerError };

interface MemberEvent {
  readonly groupId: string;
  readonly memberId: string;
  readonly clientId: string;
  readonly clientHost: string;
}

/**
 * Why a member is no longer in its group: it left, its session timed out, it did not rejoin, it did
 * not fetch its assignment, or its client disconnected before receiving its member id.
 */
export type Loss = 'left' | 'session' | 'rejoin' | 'sync' | 'disconnected';

export interface Removal {
  readonly loss: Loss;
  readonly why: string;
  /** With `left`: the reason that the member gave, which may be empty. */
  readonly memberReason?: string;
  /** With `rejoin`: what the member did not do in time. */
  readonly awaited?: 'join' | 'revocation';
}

export function leavingOf({ reason = '' }: { readonly reason?: string }): Removal {
  const memberReason = reason.slice(0, 255);
  return { loss: 'left', why: `it left${memberReason && ': '}${memberReason}`, memberReason };
}

/**
 * Something that happened in a group. These events are used for logs, metrics and the group's
 * history.
 */
export type GroupEvent =
  | { readonly kind: 'rebalance-began'; readonly groupId: string; readonly reason: string }
  | {
      readonly kind: 'generation-began';
      readonly groupId: string;
      readonly generationId: number;
      /** The number of members, or 0 if the group is empty. */
      readonly members: number;
    }
  | (MemberEvent & { readonly kind: 'member-joined' })
  | (MemberEvent &
      Removal & {
        readonly kind: 'member-removed';
        /** When the member was last seen. */
        readonly heardAtMs: number;
        /** How the member's connection ended, if it had ended before the member was removed. */
        readonly connection?: ConnectionEnd;
        readonly connectionEndedAtMs?: number;
      })
  /**
   * The next two events are about a member that was already removed after a timeout.
   * `member-returned` means that it has sent another request, and `connection-ended` means that its
   * connection has closed.
   */
  | (MemberEvent & { readonly kind: 'member-returned'; readonly heardAtMs: number })
  | (MemberEvent & {
      readonly kind: 'connection-ended';
      readonly heardAtMs: number;
      readonly connection: ConnectionEnd;
    })
  /**
   * Partitions were added after the group started consuming. The group reads them from the
   * beginning.
   */
  | { readonly kind: 'new-partitions'; readonly groupId: string; readonly partitions: number }
  /** The group is no longer in use, and its offsets will be deleted at `atMs` or later. */
  | {
      readonly kind: 'offsets-expire-soon';
      readonly groupId: string;
      readonly offsets: number;
      readonly atMs: number;
    }
  | { readonly kind: 'offsets-expired'; readonly groupId: string; readonly offsets: number }
  | { readonly kind: 'group-removed'; readonly groupId: string };

export type TransactionalBatch =
  | { readonly producer: ProducerIdentity; readonly records: readonly GroupRecord[] }
  | { readonly marker: TransactionMarker };

/**
 * The result of one call to the coordinator. The caller appends the records as one batch. It sends
 * the replies only after these records and the records of all earlier calls are committed. A reply
 * may be for an earlier request that was still waiting.
 */
export interface Outcome {
  readonly replies: readonly Reply[];
  readonly records: readonly GroupRecord[];
  /**
   * Records that belong to a transaction. They are appended as a separate batch, after `records`.
   */
  readonly transactional?: TransactionalBatch | undefined;
  readonly events: readonly GroupEvent[];
}
