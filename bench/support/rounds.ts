export interface Rounds {
  readonly rounds: number;
  /** Rounds that run first, and whose results are discarded. */
  readonly warmUps?: number;
  /** Runs before each round that counts. */
  readonly beforeRound?: () => Promise<void>;
}

/**
 * Measures every system once per round, and returns the results as `[system][round]`. The order
 * alternates, so that a change in the machine's speed affects all systems alike. `round` counts
 * from 0 and includes the warm-ups.
 */
export async function takeTurns<System, Result>(
  systems: readonly System[],
  { rounds, warmUps = 0, beforeRound }: Rounds,
  measure: (system: System, round: number) => Promise<Result>,
): Promise<Result[][]> {
  const results = systems.map((): Result[] => []);
  const turns = [...systems.entries()];
  for (let round = 0; round < warmUps + rounds; round += 1) {
    if (round >= warmUps) await beforeRound?.();
    for (const [at, system] of round % 2 === 0 ? turns : turns.toReversed()) {
      const result = await measure(system, round);
      if (round >= warmUps) results[at]!.push(result);
    }
  }
  return results;
}
