/**
 * A recording of the activity of one Raft group's servers, as JSON-serializable data for later
 * inspection. Log positions are given as offsets, and times as milliseconds on the recorded clock.
 */
import type { Position } from '../model/log-position.ts';
import type { RoleName } from './effects.ts';
import type { AppendEntriesRequest, InstallSnapshotRequest, Message } from './messages.ts';

export interface GroupRecording {
  /** The topic and partition. */
  readonly name: string;
  /** A sentence or two about where the recording comes from. */
  readonly about: string;
  /** The events in the order in which they happened. */
  readonly events: readonly RecordedEvent[];
}

export type RecordedEvent =
  | RecordedState
  | RecordedMessage
  /** A free-text description of an event. */
  | { readonly kind: 'note'; readonly atMs: number; readonly text: string };

/**
 * A server's Raft state as of `atMs`. It stays valid until the next state event for that server.
 */
export interface RecordedState {
  readonly kind: 'state';
  readonly atMs: number;
  readonly server: number;
  readonly role: RoleName | 'stopped';
  readonly isVoter: boolean;
  readonly term: number;
  readonly vote: number | null;
  /** The servers that granted their vote to this candidate. */
  readonly granted: readonly number[];
  /** The number of votes that this candidate needs. */
  readonly needed: number;
  readonly start: number;
  readonly commit: number;
  readonly end: number;
  readonly epochs: readonly { readonly term: number; readonly start: number }[];
  /** The progress of each follower, if this server leads. */
  readonly followers: readonly {
    readonly id: number;
    readonly match: number;
    readonly next: number;
  }[];
}

export interface RecordedMessage {
  readonly kind: 'message';
  readonly atMs: number;
  /** When the message arrived, or null if it was lost. */
  readonly arrivedMs: number | null;
  readonly from: number;
  readonly to: number;
  readonly message: LightMessage;
}

/** A message without the bytes that it carries. */
export type LightMessage =
  | Exclude<Message, AppendEntriesRequest | InstallSnapshotRequest>
  | (Omit<AppendEntriesRequest, 'entries'> & { readonly entries: { readonly length: number } })
  | (Omit<InstallSnapshotRequest, 'state' | 'base'> & {
      readonly base: { readonly position: Position };
    });
