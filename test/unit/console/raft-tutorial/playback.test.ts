import { describe, expect, it } from 'vitest';
import { Playback } from '../../../../src/console/raft-tutorial/playback.ts';
import { ScenarioRun } from '../../../../src/console/raft-tutorial/scenario-run.ts';
import { SCENARIOS } from '../../../../src/console/raft-tutorial/scenarios/scenarios.ts';

function open(id: string, time = 0): Playback {
  return new Playback(new ScenarioRun(SCENARIOS.find((story) => story.id === id)!), time);
}

describe('the playback of a scenario', () => {
  it('pauses at the start of the next chapter, and resumes from there', () => {
    const playback = open('election');
    const [, second, third] = playback.timeline.chapterStarts;
    playback.toggle();
    playback.pass(1000);
    expect([playback.time.value, playback.isPlaying.value]).toEqual([25, true]);
    playback.pass(60_000);
    expect([playback.time.value, playback.isPlaying.value]).toEqual([second, false]);
    playback.toggle();
    playback.pass(60_000);
    expect(playback.time.value).toBe(third);
  });

  it('restarts from the beginning if the user presses play at the end', () => {
    const playback = open('election', Infinity);
    expect(playback.time.value).toBe(playback.timeline.end);
    playback.toggle();
    expect([playback.time.value, playback.isPlaying.value]).toEqual([0, true]);
  });

  it('can jump forward and backward by one chapter, and step forward and backward by one event', () => {
    const playback = open('election');
    const { chapterStarts } = playback.timeline;
    playback.leap(1);
    expect(playback.time.value).toBe(chapterStarts[1]);
    playback.step(1);
    expect(playback.time.value).toBeGreaterThan(chapterStarts[1]!);
    playback.step(-1);
    playback.leap(-1);
    expect(playback.time.value).toBe(0);
  });

  it('immediately shows the effect of a user action, such as stopping a server', () => {
    const playback = open('election', 80);
    const run = playback.timeline as ScenarioRun;
    expect(playback.moment.value.picture.servers[0]!.role).not.toBe('stopped');
    run.decide(80, { kind: 'stop', server: 1 });
    playback.changed();
    expect(playback.moment.value.picture.servers[0]!.role).toBe('stopped');
    expect(playback.end.value).toBe(80);
  });
});

describe('the playback of the unscripted Raft playground', () => {
  it('is still running after 100 seconds', () => {
    const playback = open('playground');
    playback.toggle();
    for (let second = 0; second < 100; second += 1) playback.pass(1000);
    expect([playback.time.value, playback.isPlaying.value]).toEqual([2500, true]);
  });
});
