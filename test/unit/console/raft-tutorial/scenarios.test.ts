// Goal: each scenario of the Raft tutorial ends as its text describes. Method: runs the scenario on
// the production Raft core and checks the final state.
import { describe, expect, it } from 'vitest';
import { ScenarioRun } from '../../../../src/console/raft-tutorial/scenario-run.ts';
import { SCENARIOS } from '../../../../src/console/raft-tutorial/scenarios/scenarios.ts';
import type {
  RaftPicture,
  ServerPicture,
} from '../../../../src/console/raft-diagram/diagram-model.ts';

const runs = new Map(SCENARIOS.map((story) => [story.id, new ScenarioRun(story)]));

function runOf(id: string): ScenarioRun {
  return runs.get(id)!;
}

function lastOf(id: string): RaftPicture {
  const run = runOf(id);
  return run.at(run.end).picture;
}

function serverOf(picture: RaftPicture, id: number): ServerPicture {
  return picture.servers.find((server) => server.id === id)!;
}

function termsOf(server: ServerPicture): number[] {
  return server.log!.entries!.map(({ term }) => term);
}

/** Returns the diagram data for every tick from `from` to `to`, inclusive. */
function between(run: ScenarioRun, from: number, to: number): RaftPicture[] {
  return Array.from({ length: to - from + 1 }, (_, i) => run.at(from + i).picture);
}

describe.each(SCENARIOS.filter(({ chapters }) => chapters.length > 0))(
  'the Raft teaching scenario $id',
  (story) => {
    const run = runOf(story.id);

    it('plays all of its chapters in fewer than 1,500 ticks', () => {
      expect(run.chapterStarts).toHaveLength(story.chapters.length);
      expect(run.isFull).toBe(false);
      expect(run.end).toBeLessThan(1500);
    });

    it('never has two leaders in a term, or two different entries committed at one index', () => {
      const seen = new Map<string, string>();
      const broken: string[] = [];
      const expectSame = (what: string, value: string): void => {
        if ((seen.get(what) ?? value) !== value)
          broken.push(`${what}: ${seen.get(what)}, ${value}`);
        seen.set(what, value);
      };
      for (const { servers } of between(run, 0, run.end)) {
        for (const { id, role, term, log } of servers) {
          if (role === 'leader') expectSame(`leader of ${term}`, `${id}`);
          for (const [at, entry] of log!.entries!.slice(0, log!.commit ?? 0).entries()) {
            expectSame(`entry ${at}`, `${entry.label} of ${entry.term}`);
          }
        }
      }
      expect(seen.size).toBeGreaterThan(0);
      expect(broken).toEqual([]);
    });
  },
);

it.each([
  ['log-repair', 'Conflicting entries are deleted', 'Server 5 deletes entries'],
  ['partition', 'The old leader steps down', 'steps down'],
])('in the scenario %s, the chapter "%s" begins before its event', (id, title, words) => {
  const run = runOf(id);
  const chapter = run.scenario.chapters.findIndex((one) => one.title === title);
  const hasHappened = (time: number): boolean =>
    run.at(time).recentEvents.some(({ sentence }) => sentence.includes(words));
  expect(hasHappened(run.chapterStarts[chapter]!)).toBe(false);
  expect(hasHappened(run.chapterStarts[chapter + 1] ?? run.end)).toBe(true);
});

describe('the outcome of each Raft teaching scenario', () => {
  it('election: one server becomes leader, and all servers have the same committed log', () => {
    const { servers } = lastOf('election');
    expect(servers.filter(({ role }) => role === 'leader')).toHaveLength(1);
    expect(servers.map(termsOf)).toEqual([
      [1, 2],
      [1, 2],
      [1, 2],
    ]);
    expect(servers.map(({ log }) => log!.commit)).toEqual([2, 2, 2]);
  });

  it('split vote: term 2 has two candidates and no leader', () => {
    const run = runOf('split-vote');
    const pictures = between(run, 0, run.end);
    const inTermTwo = pictures.map(({ servers }) =>
      servers.filter(({ term, role }) => term === 2 && role !== 'stopped').map(({ role }) => role),
    );
    expect(inTermTwo.some((roles) => roles.filter((r) => r === 'candidate').length === 2)).toBe(
      true,
    );
    expect(inTermTwo.flat()).not.toContain('leader');
    expect(lastOf('split-vote').servers.some(({ role }) => role === 'leader')).toBe(true);
  });

  it('log repair: all logs match the log of the leader', () => {
    const logs = lastOf('log-repair').servers.map(termsOf);
    expect(logs[0]).toEqual([1, 1, 1, 4, 4, 5, 5, 6, 6, 6, 8]);
    for (const log of logs) expect(log).toEqual(logs[0]);
  });

  it("in the log repair scenario, the leader lowers a follower's nextIndex and then advances it to the log end", () => {
    const run = runOf('log-repair');
    const nexts = between(run, run.chapterStarts[2]!, run.end).flatMap(({ servers }) => {
      const follower = serverOf({ servers, messages: [] }, 1).followers?.find(({ id }) => id === 5);
      return follower === undefined ? [] : [follower.next];
    });
    expect([...new Set(nexts)].slice(0, 2)).toEqual([10, 3]);
    expect(nexts.at(-1)).toBe(11);
  });

  it('Figure 8: the entry of term 2 is on a majority, is not committed, and is overwritten', () => {
    const run = runOf('figure-8');
    const before = run.at(run.chapterStarts[3]! - 1).picture;
    const holders = before.servers.filter((server) => termsOf(server)[1] === 2);
    expect(holders.map(({ id }) => id)).toEqual([1, 2, 3]);
    const leader = serverOf(before, 1);
    expect([leader.role, leader.term, leader.log!.commit]).toEqual(['leader', 4, 0]);
    const known = leader.followers!.filter(({ match }) => match >= 2).map(({ id }) => id);
    expect(known).toEqual([2, 3]);
    for (const id of [2, 3, 4, 5]) {
      expect(termsOf(serverOf(lastOf('figure-8'), id))).toEqual([1, 3, 5]);
    }
  });

  it('in Figure 8 (e) of the Raft paper, the server that lacks the committed entries cannot become leader', () => {
    const run = runOf('figure-8-e');
    const leaders = between(run, run.chapterStarts[3]!, run.end).flatMap(({ servers }) =>
      servers.filter(({ role }) => role === 'leader').map(({ id }) => id),
    );
    expect([...new Set(leaders)]).toEqual([2]);
    for (const id of [2, 3, 4, 5]) {
      expect(termsOf(serverOf(lastOf('figure-8-e'), id))).toEqual([1, 2, 4, 5]);
    }
  });

  it('network partition: there are two leaders at once in different terms, and only the new leader commits entries', () => {
    const run = runOf('partition');
    const both = between(run, 0, run.end).filter(
      ({ servers }) => servers.filter(({ role }) => role === 'leader').length === 2,
    );
    expect(both.length).toBeGreaterThan(10);
    for (const { servers } of both)
      expect(serverOf({ servers, messages: [] }, 1).log!.commit).toBe(2);
    for (const server of lastOf('partition').servers) {
      expect(termsOf(server)).toEqual([1, 1, 2, 2]);
      expect(server.log!.commit).toBe(4);
    }
  });

  it('membership change: servers 1 and 2 are removed, and one of the remaining servers is the leader', () => {
    const { servers } = lastOf('membership');
    expect(servers.map(({ note }) => note)).toEqual([
      'not a member',
      'not a member',
      undefined,
      undefined,
      undefined,
    ]);
    expect([3, 4, 5]).toContain(servers.find(({ role }) => role === 'leader')!.id);
  });
});
