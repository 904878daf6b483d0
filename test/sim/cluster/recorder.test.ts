// Goal: the recording of a simulated Raft group matches what the group did.
// Method: three brokers, whose leader is killed.
import { beforeAll, describe, expect, it } from 'vitest';
import type { RecordedEvent, RecordedState } from '../../../src/raft/recording.ts';
import { SimCluster } from '../../../src/sim/sim-cluster.ts';
import { around, highlights, remarkable } from '../../../src/sim/recorder/excerpt.ts';
import { GroupRecorder } from '../../../src/sim/recorder/group-recorder.ts';
import type { RecordedGroup } from '../../../src/sim/recorder/recorded-group.ts';
import { Simulation } from '../../../src/sim/simulation.ts';
import { recordedState } from '../../support/recorded-state.ts';
import { settle } from '../../support/settle.ts';

const NAME = '__cluster_metadata/0';

interface Recorded {
  readonly group: RecordedGroup;
  readonly killed: number;
  readonly killedMs: number;
}

async function record(): Promise<Recorded> {
  const simulation = new Simulation({ seed: 3, settle });
  const recorder = new GroupRecorder(simulation);
  const cluster = new SimCluster(simulation, {
    brokers: 3,
    watcherOf: (id) => recorder.watcherOf(id),
  });
  await simulation.run(cluster.start());
  const group = recorder.all.find(({ name }) => name === NAME)!;
  const leader = (): number | undefined => leaderIn(group.events)?.server;
  await simulation.runUntil(() => leader() !== undefined, 10_000);
  await simulation.runFor(300);
  const [killed, killedMs] = [leader()!, simulation.now];
  cluster.kill(killed);
  await simulation.runUntil(() => ![killed, undefined].includes(leader()), 10_000);
  await simulation.runFor(500);
  return { group, killed, killedMs };
}

function statesOf(events: readonly RecordedEvent[]): RecordedState[] {
  return events.filter((event) => event.kind === 'state');
}

/** Returns the leader according to the latest state of each server. */
function leaderIn(events: readonly RecordedEvent[]): RecordedState | undefined {
  const latest = new Map(statesOf(events).map((state) => [state.server, state]));
  return [...latest.values()].find(({ role }) => role === 'leader');
}

describe('the recording of a Raft group', () => {
  let recorded: Recorded;
  beforeAll(async () => {
    recorded = await record();
  });

  it('contains the leader, its failure, and the next leader in a later term', () => {
    const { group, killed, killedMs } = recorded;
    const before = leaderIn(group.events.filter(({ atMs }) => atMs < killedMs))!;
    const after = leaderIn(group.events)!;
    expect(before.server).toBe(killed);
    expect(after.server).not.toBe(killed);
    expect(after.term).toBeGreaterThan(before.term);
    const ends = statesOf(group.events).filter(({ server }) => server === killed);
    expect(ends.at(-1)!.role).toBe('stopped');
    expect(group.events).toContainEqual({
      kind: 'note',
      atMs: killedMs,
      text: `Broker ${killed} is killed (process).`,
    });
  });

  it('includes when each message arrived, and which messages were lost', () => {
    const { group, killed, killedMs } = recorded;
    const messages = group.events.filter((event) => event.kind === 'message');
    const votes = messages.filter(({ message }) => message.kind === 'request-vote');
    const lost = votes.filter(({ atMs, to }) => atMs > killedMs && to === killed);
    const arrived = votes.filter(({ atMs, to }) => atMs > killedMs && to !== killed);
    for (const { arrivedMs } of lost) expect(arrivedMs).toBeNull();
    expect(arrived.length).toBeGreaterThan(0);
    for (const { atMs, arrivedMs } of arrived) expect(arrivedMs).toBeGreaterThan(atMs);
  });

  it('survives a JSON round trip', () => {
    const { events } = recorded.group;
    expect(JSON.parse(JSON.stringify(events))).toEqual(events);
  });
});

describe('an excerpt of a recording', () => {
  /** Server 1 becomes leader and appends 3,000 entries. Then server 2 takes over. */
  const events = [
    recordedState(1, 0, {}),
    recordedState(2, 0, {}),
    recordedState(1, 1, { role: 'leader' }),
    ...Array.from({ length: 3000 }, (_, i) =>
      recordedState(1, i + 2, { role: 'leader', end: i + 1 }),
    ),
    recordedState(2, 5000, { role: 'leader', term: 2 }),
  ];

  it('that is taken with highlights() contains the elections and omits most other events', () => {
    expect(remarkable(events)).toEqual([2, events.length - 1]);
    const part = highlights(events);
    expect(part.length).toBeLessThan(100);
    expect(part.at(-1)).toBe(events.at(-1));
    expect(part.map(({ atMs }) => atMs)).toEqual(
      part.map(({ atMs }) => atMs).toSorted((a, b) => a - b),
    );
  });

  it('that is taken with around() covers the requested time and begins with the state of each server', () => {
    const part = around(events, 2500);
    expect(part.length).toBeLessThanOrEqual(2002);
    expect(part[0]!.atMs).toBeLessThan(2500);
    expect(part.at(-1)!.atMs).toBeGreaterThan(2500);
    const begin = statesOf(part).slice(0, 2);
    expect(new Set(begin.map(({ server }) => server))).toEqual(new Set([1, 2]));
  });
});
