import { describe, expect, it } from 'vitest';
import type { Decision } from '../../../../src/console/raft-tutorial/simulation-action-types.ts';
import { ScenarioRun } from '../../../../src/console/raft-tutorial/scenario-run.ts';
import { SCENARIOS } from '../../../../src/console/raft-tutorial/scenarios/scenarios.ts';

function newRun(id: string): ScenarioRun {
  return new ScenarioRun(SCENARIOS.find((story) => story.id === id)!);
}

/** Returns the state of the scenario at every tick from 0 through `until`. */
function shown(run: ScenarioRun, until: number): unknown[] {
  return Array.from({ length: until + 1 }, (_, time) => run.at(time));
}

/** Runs the tutorial's `playground` scenario long enough for a leader to be elected. */
function elected(): { run: ScenarioRun; leader: number } {
  const run = newRun('playground');
  run.extend(300);
  const leader = run.at(run.end).picture.servers.find(({ role }) => role === 'leader');
  return { run, leader: leader!.id };
}

describe('a run of a Raft scenario', () => {
  it('is deterministic', () => {
    const [one, other] = [newRun('election'), newRun('election')];
    expect(shown(one, one.end)).toEqual(shown(other, other.end));
  });

  it('is unchanged up to the time of a user action, and shows the effect of the action from then on', () => {
    const [run, untouched] = [newRun('election'), newRun('election')];
    run.decide(80, { kind: 'stop', server: 1 });
    expect(run.end).toBe(80);
    expect(shown(run, 79)).toEqual(shown(untouched, 79));
    expect(run.at(80).picture.servers[0]!.role).toBe('stopped');
    expect([run.changedAt, run.at(80).chapter]).toEqual([80, undefined]);
  });

  it('ends in the same state whether the user acts live or rewinds to the same moment and acts there', () => {
    const decisions: [number, Decision][] = [
      [60, { kind: 'time-out', server: 2 }],
      [140, { kind: 'cut', between: [2, 3] }],
      [200, { kind: 'append', server: 2 }],
      [230, { kind: 'join', between: [2, 3] }],
    ];
    const [once, again] = [newRun('playground'), newRun('playground')];
    for (const run of [once, again]) {
      for (const [time, decision] of decisions) {
        run.extend(time);
        run.decide(time, decision);
      }
    }
    again.extend(500);
    again.decide(330, { kind: 'stop', server: 4 });
    once.extend(330);
    once.decide(330, { kind: 'stop', server: 4 });
    for (const run of [once, again]) run.extend(600);
    expect(shown(again, 600)).toEqual(shown(once, 600));
  });

  it('can be stepped forward and backward from event to event, and visits the same points in time in both directions', () => {
    const run = newRun('election');
    const moments = [0];
    while (moments.at(-1)! < run.end) moments.push(run.next(moments.at(-1)!));
    expect(moments.length).toBeGreaterThan(20);
    const back = [run.end];
    while (back.at(-1)! > 0) back.push(run.previous(back.at(-1)!));
    expect(back.toReversed()).toEqual(moments);
  });

  it('stops recording when its timeline reaches the maximum length', () => {
    const run = newRun('playground');
    run.extend(Infinity);
    expect(run.isFull).toBe(true);
    run.decide(100, { kind: 'stop', server: 1 });
    expect(run.isFull).toBe(false);
  });
});

describe('user actions on the servers', () => {
  it('a dropped message does not arrive, but stays visible briefly', () => {
    const { run } = elected();
    const time = run.end;
    run.extend(time + 40);
    const moment = Array.from({ length: 40 }, (_, i) => time + i).find(
      (at) => run.at(at).picture.messages.length > 0,
    )!;
    const { id } = run.at(moment).picture.messages[0]!;
    run.decide(moment, { kind: 'drop', message: id });
    run.extend(moment + 30);
    const seen = (at: number): boolean | undefined =>
      run.at(at).picture.messages.find((message) => message.id === id)?.isLost;
    expect([seen(moment), seen(moment + 30)]).toEqual([true, undefined]);
  });

  it('a record sent to the leader is committed, and a record sent to a follower is rejected', () => {
    const { run, leader } = elected();
    const follower = (leader % 5) + 1;
    const before = run.at(run.end).picture.servers[0]!.log!.end;
    run.decide(run.end, { kind: 'append', server: follower });
    run.decide(run.end, { kind: 'append', server: leader });
    run.extend(run.end + 100);
    const logs = run.at(run.end).picture.servers.map(({ log }) => [log!.end, log!.commit]);
    expect(logs).toEqual(logs.map(() => [before + 1, before + 1]));
  });

  it('a follower falls behind while its link to the leader is cut, and catches up once the link is restored', () => {
    const { run, leader } = elected();
    const other = (leader % 5) + 1;
    run.decide(run.end, { kind: 'cut', between: [leader, other] });
    run.decide(run.end, { kind: 'append', server: leader });
    run.extend(run.end + 50);
    const [cut, end] = [run.at(run.end).picture.cuts, run.at(run.end).picture.servers];
    expect(cut).toEqual([[leader, other]]);
    expect(end[other - 1]!.log!.end).toBeLessThan(end[leader - 1]!.log!.end);
    run.decide(run.end, { kind: 'join', between: [other, leader] });
    run.extend(run.end + 400);
    const ends = run.at(run.end).picture.servers.map(({ log }) => log!.end);
    expect(new Set(ends).size).toBe(1);
  });
});
