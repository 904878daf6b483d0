/** Decides whether the soak test's measurements are flat. */
import { median } from '../figures.ts';

/** The measurements of one period without a fault. */
export interface Sample {
  readonly brokerHeapMb: number;
  readonly brokerBuffersMb: number;
  readonly brokerDescriptors: number;
  readonly clientHeapMb: number;
  readonly clientDescriptors: number;
  readonly latencyP50Ms: number;
  readonly latencyP99Ms: number;
}

/**
 * A late value may be `factor` times the early one, plus `slack`. Buffers include the broker's
 * bounded caches, and latency depends on whatever else the machine is doing.
 */
const LIMITS: Record<keyof Sample, { title: string; factor: number; slack: number }> = {
  brokerHeapMb: { title: 'live heap of the broker, MB', factor: 1.2, slack: 0 },
  brokerBuffersMb: { title: 'live buffers of the broker, MB', factor: 1.2, slack: 16 },
  brokerDescriptors: { title: 'descriptors of the broker', factor: 1.2, slack: 5 },
  clientHeapMb: { title: 'live heap of the client, MB', factor: 1.2, slack: 0 },
  clientDescriptors: { title: 'descriptors of the client', factor: 1.2, slack: 5 },
  latencyP50Ms: { title: 'p50 latency, ms', factor: 1.5, slack: 5 },
  latencyP99Ms: { title: 'p99 latency, ms', factor: 2, slack: 50 },
};

export interface Trend {
  readonly text: string;
  readonly isFlat: boolean;
}

/**
 * Compares the medians of an early and the last third of the samples. The first sixth is left out,
 * because code is still being compiled and retention has not deleted anything yet.
 */
export function trendsOf(samples: readonly Sample[]): Trend[] {
  if (samples.length < 2) throw new Error('The run was too short to compare its start and end.');
  const skipped = Math.round(samples.length / 6);
  const count = Math.max(1, Math.floor(samples.length / 3));
  const parts = [samples.slice(skipped, skipped + count), samples.slice(-count)];
  return Object.entries(LIMITS).map(([key, { title, factor, slack }]) => {
    const [early = NaN, late = NaN] = parts.map((part) =>
      median(part.map((sample) => sample[key as keyof Sample])),
    );
    const limit = early * factor + slack;
    const text = `${title}: ${early.toFixed(1)} early, ${late.toFixed(1)} late (limit ${limit.toFixed(1)})`;
    return { text, isFlat: late <= limit };
  });
}
