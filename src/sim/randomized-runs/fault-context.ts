import type { SimRandom } from '../sim-random.ts';
import type { SwarmWorld } from './shared-simulation-state.ts';

export interface FaultContext {
  readonly world: SwarmWorld;
  readonly random: SimRandom;
}
