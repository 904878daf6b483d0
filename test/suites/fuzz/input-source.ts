/**
 * Generates the inputs for one fuzz target: first its seed corpus unchanged, and then mutated
 * inputs. The sequence is deterministic for a given `seed` number.
 */
import { Draft } from './mutable-input.ts';
import { mutate } from './mutate.ts';
import { FuzzRandom } from './random.ts';
import { seedOf, type Seed } from './seed.ts';
import type { Target } from './target.ts';

const INPUT_BYTES_MAX = 4096;
/**
 * The fuzzer saves each input that produces a new kind of result, and mutates it again later. This
 * is the maximum number of saved inputs. At the limit, a new input replaces a random one.
 */
const DISCOVERIES_MAX = 400;

export class InputSource {
  /** The number of seed inputs. `next` returns these unmodified before it returns any mutations. */
  readonly seedCount: number;
  private readonly target: Target;
  private readonly random: FuzzRandom;
  private readonly seeds: readonly Seed[];
  private readonly discoveries: Seed[] = [];
  private readonly draft: Draft;
  private handedOut = 0;

  constructor(target: Target, seeds: readonly Seed[], seed: number) {
    this.target = target;
    this.seeds = seeds;
    this.seedCount = seeds.length;
    this.random = new FuzzRandom(seed, target.name);
    this.draft = new Draft(target.inputBytesMax ?? INPUT_BYTES_MAX);
  }

  next(): Uint8Array {
    const number = this.handedOut;
    this.handedOut += 1;
    if (number < this.seedCount) return this.seeds[number]!.bytes.slice();
    const seed = this.pick();
    this.draft.load(seed.bytes);
    mutate(this.draft, { random: this.random, seed, other: this.pick() });
    const input = this.draft.finish();
    const { repair } = this.target;
    if (repair !== undefined && !this.random.isOneIn(4)) repair(input);
    return input;
  }

  /** Keeps an input that reached new behavior. */
  keep(input: Uint8Array): void {
    const discovery = seedOf(input);
    if (this.discoveries.length < DISCOVERIES_MAX) this.discoveries.push(discovery);
    else this.discoveries[this.random.below(DISCOVERIES_MAX)] = discovery;
  }

  private pick(): Seed {
    const { random, discoveries } = this;
    return discoveries.length > 0 && random.isOneIn(2)
      ? random.pick(discoveries)
      : random.pick(this.seeds);
  }
}
