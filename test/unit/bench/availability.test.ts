// Goal: the availability benchmark and the soak test draw the right conclusions from what they
// observe. Method: hand-written histories and samples.
import { describe, expect, it } from 'vitest';
import { History, PROBE } from '../../../bench/scenarios/availability/history.ts';
import { sustainableRate } from '../../../bench/scenarios/availability/sustainable-rate.ts';
import { renderTable } from '../../../bench/scenarios/availability/table.ts';
import { trendsOf, type Sample } from '../../suites/scale/soak/trends.ts';

const WINDOW = { startMs: 0, endMs: 10_000 };

/** Every partition has an event every 100 ms, except partition 2 while `isStalled`. */
function historyOf(kind: string, isStalled: (ms: number) => boolean): History {
  const history = new History();
  for (let ms = 0; ms < WINDOW.endMs; ms += 100) {
    for (let partition = 0; partition < PROBE.partitions; partition += 1) {
      if (partition !== 2 || !isStalled(ms)) history.add(`${kind} ${partition} ${ms} ${ms} ${ms}`);
    }
  }
  return history;
}

describe('the longest gap', () => {
  it('is that of one stalled partition, even if the others continue', () => {
    const history = historyOf('acknowledged', (ms) => ms > 1000 && ms < 4000);
    expect(history.longestGap('acknowledged', WINDOW)).toEqual({ ms: 3000, isOpen: false });
  });

  it('is a lower bound if a partition never recovers, even if it repeats old records', () => {
    const history = historyOf('delivered', (ms) => ms > 1000);
    history.add('delivered 2 0 0 9000');
    expect(history.longestGap('delivered', WINDOW)).toEqual({ ms: 9000, isOpen: true });
  });
});

it('the table shows losses, and the rows in which Kafka is better', () => {
  const system = (name: string, ms: number, lost: number) => {
    const gaps = { acknowledgements: { ms, isOpen: false }, deliveries: { ms: 90, isOpen: false } };
    const faults = [{ name: 'kill', ...gaps, failed: 0, delayedSyncs: 0 }];
    return { name, faults, lost, acknowledged: 9, sustainedPerSecond: 1, overloadedPerSecond: 1 };
  };
  const table = renderTable({
    machine: { measuredAt: '', commit: 'abc', cores: 2, cpu: '', memoryGiB: 1, node: '' },
    scale: 1,
    ours: system('Flotilla', 2000, 3),
    theirs: system('Kafka', 100, 0),
  });
  expect(table).toContain('| acknowledgements | 2.00 s | 0.10 s | Kafka |');
  expect(table).toContain('| deliveries | 0.09 s | 0.09 s | tie |');
  expect(table).toContain('Flotilla lost 3 of');
});

describe('the soak test', () => {
  const growing = (heapMbAt: (i: number) => number): string[] => {
    const samples = Array.from({ length: 60 }, (_, i): Sample => ({
      brokerHeapMb: heapMbAt(i),
      brokerBuffersMb: 10,
      brokerDescriptors: 100,
      clientHeapMb: 10,
      clientDescriptors: 30,
      latencyP50Ms: 2,
      latencyP99Ms: 10,
    }));
    return trendsOf(samples).flatMap(({ text, isFlat }) => (isFlat ? [] : [text]));
  };

  it('reports steady growth', () => {
    expect(growing((i) => 30 + i / 2)).toEqual([expect.stringContaining('heap of the broker')]);
  });

  it('accepts growth during the warm-up, and a single spike', () => {
    expect(growing((i) => (i === 55 ? 90 : Math.min(30, 10 + 2 * i)))).toEqual([]);
  });
});

describe('the sustainable rate', () => {
  const rateOf = (...rates: number[]) => sustainableRate(() => Promise.resolve(rates.shift() ?? 0));

  it('is the highest of the runs up to the first that gains less than a tenth', async () => {
    expect(await rateOf(7000, 23_000, 40_000, 42_000, 90_000)).toBe(42_000);
    expect(await rateOf(45_000, 41_000, 90_000)).toBe(45_000);
  });

  it('is refused for a system that acknowledges nothing', async () => {
    await expect(rateOf(0)).rejects.toThrow('did not settle in 8 runs');
  });
});
