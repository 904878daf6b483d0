// Goal: the fuzzer's inputs are reproducible from a random seed, stay within the size limit,
// resemble a valid input, and cover every kind of mutation. Method: mutate a few small inputs many
// times, and inspect the results.
import { describe, expect, it } from 'vitest';
import { MalformedBytes } from '../../../../src/base/byte-reader.ts';
import { APIS } from '../../../../src/protocol/kafka/api-registry.ts';
import { Draft } from '../../../suites/fuzz/mutable-input.ts';
import { InputSource } from '../../../suites/fuzz/input-source.ts';
import { MarkingWriter, protobufMarks } from '../../../suites/fuzz/marks.ts';
import { mutate } from '../../../suites/fuzz/mutate.ts';
import { FuzzRandom } from '../../../suites/fuzz/random.ts';
import { joined, seedOf, type Seed } from '../../../suites/fuzz/seed.ts';
import { accepted, type Target } from '../../../suites/fuzz/target.ts';

const BYTES = Uint8Array.from({ length: 40 }, (_, i) => i + 1);
const SEED = seedOf(BYTES, [{ at: 4, width: 4 }]);
const OTHER = seedOf(new Uint8Array(20).fill(0xaa));

function changed(count: number, seed: Seed = SEED, bytesMax = 4096): Uint8Array[] {
  const random = new FuzzRandom(7, 'test');
  const draft = new Draft(bytesMax);
  return Array.from({ length: count }, () => {
    draft.load(seed.bytes);
    mutate(draft, { random, seed, other: OTHER });
    return draft.finish();
  });
}

function targetOf(seeds: readonly Seed[], repair?: (input: Uint8Array) => void): Target {
  return {
    name: 'test',
    what: '',
    refusals: [MalformedBytes],
    weight: 1,
    seeds: () => seeds,
    run: () => accepted(''),
    ...(repair === undefined ? {} : { repair }),
  };
}

function drawn(source: InputSource, count: number): Uint8Array[] {
  return Array.from({ length: count }, () => source.next());
}

describe('a mutation', () => {
  const inputs = changed(4000);

  it('does not modify the seed input, and produces no input above the size limit', () => {
    expect(SEED.bytes).toEqual(BYTES);
    expect(inputs.every(({ length }) => length <= 4096)).toBe(true);
    expect(Math.max(...changed(2000, SEED, 50).map(({ length }) => length))).toBe(50);
  });

  it('can truncate or extend an input, splice in parts of another input, or change single bytes', () => {
    const isPrefix = (input: Uint8Array) => input.every((byte, i) => byte === BYTES[i]);
    const differences = (input: Uint8Array) =>
      input.length === BYTES.length ? BYTES.filter((byte, i) => byte !== input[i]).length : -1;
    expect(inputs.filter((input) => input.length < 40 && isPrefix(input)).length).toBeGreaterThan(
      50,
    );
    expect(inputs.filter(({ length }) => length > 200).length).toBeGreaterThan(20);
    expect(inputs.filter((input) => differences(input) === 1).length).toBeGreaterThan(200);
    expect(inputs.filter((input) => input.at(-1) === 0xaa).length).toBeGreaterThan(50);
  });

  it("changes the input's length, count and tag fields more often than its other bytes", () => {
    const touched = (at: number) =>
      inputs.filter(({ length }) => length === 40).filter((input) => input[at] !== BYTES[at])
        .length;
    expect(touched(7)).toBeGreaterThan(2 * touched(30));
  });

  it('can produce a non-empty input from an empty seed input', () => {
    expect(changed(50, seedOf(new Uint8Array(0))).some(({ length }) => length > 0)).toBe(true);
  });
});

describe('the generated inputs of a fuzz target', () => {
  it('begin with its seed inputs, and are reproducible from the same random seed', () => {
    const source = () => new InputSource(targetOf([SEED, OTHER]), [SEED, OTHER], 3);
    const first = drawn(source(), 300);
    expect(first.slice(0, 2)).toEqual([SEED.bytes, OTHER.bytes]);
    expect(drawn(source(), 300)).toEqual(first);
    const other = drawn(new InputSource(targetOf([SEED, OTHER]), [SEED, OTHER], 4), 300);
    expect(other).not.toEqual(first);
  });

  it('include mutations of the inputs that were added to the corpus during the run', () => {
    const source = new InputSource(targetOf([OTHER]), [OTHER], 3);
    drawn(source, 1);
    source.keep(new Uint8Array(30).fill(0x77));
    const near = drawn(source, 200).filter((input) => input.filter((b) => b === 0x77).length > 20);
    expect(near.length).toBeGreaterThan(30);
  });

  it("go through the target's `repair` function about 75% of the time", () => {
    const target = targetOf([SEED], (input) => input.fill(9));
    const [seed, ...others] = drawn(new InputSource(target, [SEED], 3), 1001);
    expect(seed).toEqual(BYTES);
    const repaired = others.filter((input) => input.every((byte) => byte === 9)).length;
    expect(repaired).toBeGreaterThan(680);
    expect(repaired).toBeLessThan(820);
  });
});

describe('the byte positions that the fuzzer marks for mutation', () => {
  it('are the positions of the numeric fields and length fields in a Kafka message', () => {
    const writer = new MarkingWriter();
    APIS.Metadata.request.write(writer, 1, { topics: [{ name: 'ab' }] });
    expect(joined(writer.chunks())).toEqual(Uint8Array.of(0, 0, 0, 1, 0, 2, 97, 98));
    expect(writer.marks).toEqual([
      { at: 0, width: 4 },
      { at: 4, width: 2 },
    ]);
  });

  it('include every tag, value and length of a protobuf message and its nested messages', () => {
    const bytes = Uint8Array.of(0x08, 5, 0x12, 2, 0x18, 7);
    const marks = protobufMarks(bytes).toSorted((a, b) => a.at - b.at);
    expect(marks.map(({ at, end }) => [at, end])).toEqual([
      [0, 2],
      [1, undefined],
      [2, 6],
      [3, undefined],
      [4, 6],
      [5, undefined],
    ]);
  });
});
