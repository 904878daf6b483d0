/**
 * The kinds of violations that the chaos test checker reports. Where possible, they have the same
 * names as in Jepsen's Kafka tests.
 */
export type ViolationKind =
  | 'lost-write'
  | 'unseen'
  | 'duplicate'
  | 'inconsistent-offset'
  | 'aborted-read'
  | 'out-of-order'
  | 'poll-skip'
  | 'internal-poll-skip'
  | 'nonmonotonic-poll'
  | 'internal-nonmonotonic-poll'
  | 'commit-went-back'
  | 'commit-of-unread';

export interface Violation {
  readonly kind: ViolationKind;
  readonly log: string;
  readonly text: string;
}
