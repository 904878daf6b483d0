import { describe, expect, it } from 'vitest';
import { RecordedTimeline } from '../../../../src/console/raft-tutorial/recorded-timeline.ts';
import { nodeId, term } from '../../../../src/model/ids.ts';
import type { RecordedEvent, RecordedState } from '../../../../src/raft/recording.ts';
import { recordedState } from '../../../support/recorded-state.ts';

const state = (server: number, atMs: number, more: Partial<RecordedState> = {}): RecordedState =>
  recordedState(server, atMs, { end: 5, epochs: [{ term: 1, start: 0 }], ...more });

function vote(atMs: number, arrivedMs: number | null): RecordedEvent {
  const message = {
    kind: 'request-vote-response',
    isPreVote: false,
    term: term(2),
    voteGranted: true,
  } as const;
  return { kind: 'message', atMs, arrivedMs, from: nodeId(2), to: nodeId(1), message };
}

/**
 * In this recording, nothing happens for a minute. Then an election completes within 2 ms, and one
 * message is lost afterward.
 */
const EVENTS: readonly RecordedEvent[] = [
  state(1, 0),
  state(2, 0),
  { kind: 'note', atMs: 60_000, text: 'Broker 3 is killed (power).' },
  state(1, 60_001, { role: 'candidate', term: 2, vote: 1, granted: [1] }),
  vote(60_001.2, 60_002),
  state(1, 60_002, { role: 'leader', term: 2, vote: 1 }),
  vote(60_003, null),
  state(2, 60_004, { end: 3, term: 2 }),
];

describe('the playback timeline of a recorded simulation', () => {
  const timeline = new RecordedTimeline({ name: 'orders/0', about: '', events: EVENTS });
  const moments = [0];
  while (moments.at(-1)! < timeline.end) moments.push(timeline.next(moments.at(-1)!));

  it('spaces out events that are close together, and shortens a minute without events to a brief pause', () => {
    for (const [i, moment] of moments.slice(1).entries()) {
      expect(moment - moments[i]!).toBeGreaterThanOrEqual(6);
      expect(moment - moments[i]!).toBeLessThanOrEqual(40);
    }
    expect(moments.map((moment) => timeline.clock(moment))).toEqual([
      '0.000 s',
      '60.000 s',
      '60.001 s',
      '60.001 s',
      '60.002 s',
      '60.003 s',
      '60.004 s',
    ]);
  });

  it('shows the same states when stepping backward as when stepping forward', () => {
    const back = [timeline.end];
    while (back.at(-1)! > 0) back.push(timeline.previous(back.at(-1)!));
    expect(back.toReversed()).toEqual(moments);
  });

  it('shows the recorded state of the servers at each time', () => {
    const [candidate, leader] = [timeline.at(moments[2]!), timeline.at(moments[4]!)];
    expect(candidate.picture.servers[0]).toMatchObject({
      role: 'candidate',
      votes: { granted: [1], needed: 2 },
    });
    expect(leader.picture.servers[0]).toMatchObject({ role: 'leader', term: 2 });
    expect(timeline.at(timeline.end).recentEvents.map(({ sentence }) => sentence)).toEqual([
      'Broker 3 is killed (power).',
      'Server 1 starts term 2 and votes for itself.',
      'Server 1 becomes the leader of term 2.',
      "Server 2 truncates its log at offset 3, where it conflicts with the leader's.",
    ]);
  });

  it('shows messages in flight, and lost messages', () => {
    const [under] = timeline.at((moments[3]! + moments[4]!) / 2).picture.messages;
    expect(under).toMatchObject({ kind: 'RequestVote', isReply: true, share: 0.5, label: '✓' });
    const [lost] = timeline.at(moments[5]! + 20).picture.messages;
    expect(lost).toMatchObject({ isLost: true, share: 0.5 });
  });

  it('can be built from a recording without events', () => {
    const empty = new RecordedTimeline({ name: 'orders/0', about: '', events: [] });
    expect([empty.end, empty.clock(0)]).toEqual([0, '0.000 s']);
    expect(empty.at(0).picture).toEqual({ servers: [], messages: [] });
  });
});
