// Goal: the simulator's results file (the journal) records which seeds have run, so that an
// interrupted run can resume. Results from another version of the code are ignored, and the summary
// reports the correct totals.
// Method: journals with made-up results in a temporary directory.
import { appendFileSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { showJournal } from '../../../src/sim/seed-runner/seed-summary.ts';
import {
  ResultsFile,
  readJournal,
  type SeedResult,
} from '../../../src/sim/seed-runner/results-file.ts';
import { NOTHING } from '../../../src/sim/randomized-runs/run-statistics.ts';

const HERE = { commit: 'abc1234', code: 'c0de', node: 20 };

function newPath(): string {
  return join(mkdtempSync(join(tmpdir(), 'flotilla-journal-')), 'runs.jsonl');
}

function kept(seed: number, more: Partial<SeedResult> = {}): SeedResult {
  const summary = {
    ...NOTHING,
    seeds: 1,
    simulatedMs: 60_000,
    events: 50_000,
    acknowledged: 700,
    faults: { ...NOTHING.faults, kill: 2 },
  };
  return { seed, cpuMs: 1000, hash: 'f00', outcome: { summary }, ...more };
}

describe('the journal of simulation results', () => {
  it('still has the outcomes of both passed and failed seeds after it is reopened', () => {
    const path = newPath();
    const journal = new ResultsFile(path, HERE);
    journal.add(kept(1));
    journal.add(kept(2, { outcome: { failure: 'at=5ms: lost' } }));
    const known = new ResultsFile(path, HERE).known();
    expect([...known.keys()]).toEqual([1, 2]);
    expect(known.get(2)?.outcome).toEqual({ failure: 'at=5ms: lost' });
  });

  it('ignores results that were recorded with a different version of the code or of Node', () => {
    const path = newPath();
    new ResultsFile(path, { ...HERE, code: 'other' }).add(kept(1));
    new ResultsFile(path, { ...HERE, node: 22 }).add(kept(2));
    new ResultsFile(path, { ...HERE, commit: 'only the documents differ' }).add(kept(3));
    expect([...new ResultsFile(path, HERE).known().keys()]).toEqual([3]);
  });

  it('skips a line that is incomplete because the process was killed while writing it', () => {
    const path = newPath();
    new ResultsFile(path, HERE).add(kept(1));
    appendFileSync(path, '{"seed":2,"comm');
    expect(readJournal(path).map(({ seed }) => seed)).toEqual([1]);
  });

  it('records nothing if no file path is configured', () => {
    const journal = new ResultsFile(undefined, HERE);
    journal.add(kept(1));
    expect(journal.known().size).toBe(0);
  });
});

describe('the summary of simulation results', () => {
  it('counts a repeated seed only once, and reports each version of the code separately', () => {
    const path = newPath();
    const journal = new ResultsFile(path, HERE);
    journal.add(kept(1));
    journal.add(kept(1));
    journal.add(kept(2, { repeatCpuMs: 900 }));
    journal.add(kept(7, { outcome: { failure: 'at=5ms: lost' } }));
    new ResultsFile(path, { ...HERE, code: 'other' }).add(kept(1));
    const [own, other] = showJournal(readJournal(path)).split('code other');
    expect(own).toContain('code c0de Node 20, commit abc1234, seeds 1..2, 7:');
    expect(own).toContain('2 seeds passed, 1 failed; 0.03 simulated hours');
    expect(own).toContain('1400 records acknowledged');
    expect(own).toContain('kill 4');
    expect(own).toContain('1 runs repeated with equal hash');
    expect(own).toContain('60 simulated s and 50000 events per second of a core');
    expect(own).toContain('\n  seed=7 at=5ms: lost');
    expect(other).toContain('1 seeds passed, 0 failed');
  });
});
