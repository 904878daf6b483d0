// Goal: the fleet benchmark notices a missed event, survives a failing or overloaded system, and
// reports what was measured. Method: hand-written events, and fake systems.
import { describe, expect, it } from 'vitest';
import { dueTimesOf, encodeEvent, HandledEvents } from '../../../bench/scenarios/fleet/events.ts';
import { RAMP_MS, type Sample } from '../../../bench/scenarios/fleet/plan.ts';
import { measureAll, type System } from '../../../bench/scenarios/fleet/rounds.ts';
import {
  describeDisturbance,
  renderTable,
  renderWins,
} from '../../../bench/scenarios/fleet/table.ts';

describe('the events of a round', () => {
  const round = { id: 7, rate: 200, startMs: 1000, measureMs: 1500 };
  const dueMs = round.startMs + RAMP_MS;

  it('are as many as the rate says, in order and within the round', () => {
    const times = [...dueTimesOf(round)];
    expect(times).toHaveLength(400);
    expect(times).toEqual(times.filter((ms) => ms >= 1000 && ms < 3000).toSorted((a, b) => a - b));
  });

  it('are missing if a group got only a repeat, or an event of another round', () => {
    const events = new HandledEvents(round);
    for (const member of [0, 1, 2, 5]) events.add(member, encodeEvent(round, 0, dueMs), dueMs);
    for (const member of [0, 1]) events.add(member, encodeEvent(round, 1, dueMs), dueMs);
    events.add(2, encodeEvent({ ...round, id: 6 }, 1, dueMs), dueMs);
    expect(() => events.figures(2)).toThrow('missed 1 of');
    events.add(8, encodeEvent(round, 1, dueMs), dueMs);
    expect(events.figures(2).idleMembers).toBe(8);
  });

  it('give latencies without the ramp, and a rate that includes catching up', () => {
    const events = new HandledEvents(round);
    for (const member of [0, 1, 2]) {
      for (let index = 1; index < 400; index += 1) {
        events.add(member, encodeEvent(round, index, dueMs), dueMs + index);
      }
      events.add(member, encodeEvent(round, 0, dueMs - 1), 5000);
    }
    expect(events.figures(400)).toMatchObject({ p50Ms: 200, p99Ms: 396, reachedRate: 100 });
  });
});

describe('the rounds', () => {
  const calls: string[] = [];
  const system = (name: string, figures: (round: number) => Partial<Sample>): System => {
    let rounds = 0;
    const usual = { p50Ms: 2, p99Ms: 8, serverCores: 0.5, clientCores: 0.25, otherCores: 0 };
    return {
      name,
      isSynced: true,
      measure: async (reachedRate) => {
        calls.push(name);
        return { ...usual, idleMembers: 0, reachedRate, ...figures((rounds += 1)) };
      },
    };
  };
  const run = (rates: number[], ...systems: System[]) => {
    calls.length = 0;
    return measureAll(systems, { rates, rounds: 5, seconds: 1 }, () => undefined);
  };
  const steady = () => system('a', () => ({}));

  it('alternate, and the table has their median and range', async () => {
    const varying = system('b', (round) => ({ p50Ms: round, otherCores: round / 10 }));
    const rows = await run([200], steady(), varying);
    expect(calls.join('')).toBe('abbaabbaab');
    expect(renderTable(rows)).toContain(
      '| 200 | b | yes | 0.5 (0.5 to 0.5) | 0.25 (0.25 to 0.25) | 3 (1 to 5) | 8 (8 to 8) |',
    );
    expect(describeDisturbance(rows)).toContain('in 3 of 10 measurements');
  });

  it('count the wins and losses of a build against the first, and ties as neither', async () => {
    const rows = await run(
      [200],
      steady(),
      system('b', (round) => ({ p50Ms: round })),
    );
    expect(renderWins(rows).split('\n').slice(2)).toEqual([
      expect.stringContaining('wins 0, loses 0 | 1.50 (0.50 to 2.50), wins 1, loses 3 |'),
    ]);
  });

  it('end for a system that cannot reach the rate, whose latency is not shown', async () => {
    const rows = await run(
      [2000, 6000],
      steady(),
      system('b', () => ({ reachedRate: 1500 })),
    );
    expect(calls.filter((name) => name === 'b')).toHaveLength(3);
    expect(renderTable(rows)).toContain('| 2,000 | b | yes | reaches 1,500/s |  |  |  |');
    expect(renderTable(rows)).toContain('| 6,000 | b | yes | not measured |');
  });

  it('go on for a system that falls behind in only some', async () => {
    const stalling = system('b', (round) => (round === 2 || round === 3 ? { reachedRate: 1 } : {}));
    const [row] = await run([200], stalling);
    expect(row!.samples).toHaveLength(5);
  });

  it('go on for the others if a system fails, and nothing is compared with it', async () => {
    const failing = system('b', (round) => {
      if (round === 2) throw new Error('missed');
      return {};
    });
    const rows = await run([200], failing, steady());
    expect(calls.join('')).toBe('baabaaa');
    expect(renderTable(rows)).toContain('| 200 | b | yes | failed: missed |');
    expect(renderWins(rows)).toContain('| 200 | a | the first build: failed: missed |');
  });
});
