import type { RecordedState } from '../../src/raft/recording.ts';

/** A follower with an empty log, unless `more` says otherwise. */
export function recordedState(
  server: number,
  atMs: number,
  more: Partial<RecordedState> = {},
): RecordedState {
  return {
    kind: 'state',
    atMs,
    server,
    role: 'follower',
    isVoter: true,
    term: 1,
    vote: null,
    granted: [],
    needed: 2,
    start: 0,
    commit: 0,
    end: 0,
    epochs: [],
    followers: [],
    ...more,
  };
}
