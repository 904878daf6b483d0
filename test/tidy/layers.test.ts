// Goal: imports go to a lower layer or stay within their folder. Method: every relative import of
// every file under src/ is checked against src/layers.json.
import { posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { visibleNames } from '../../config/tooling/protocol/visible-names.mjs';
import { ROOT, readJson, sourceFiles, topFolder, withoutComments } from './sources.ts';

interface Layers {
  readonly layers: Readonly<Record<string, number>>;
  readonly side: Readonly<
    Record<string, { readonly below: number; readonly also: readonly string[] }>
  >;
  readonly independent: readonly (readonly [string, string])[];
  readonly features: {
    readonly mayImport: Readonly<Record<string, readonly string[]>>;
    /** The subfolders of a feature that hold its state machine or its formats. */
    readonly pure: readonly string[];
    readonly pureBelow: string;
  };
}

interface Import {
  readonly from: string;
  readonly to: string;
}

const table = readJson('src/layers.json') as Layers;
const files = sourceFiles('src');
const imports = files.flatMap(({ path, text }) => importsOf(path, text));

function importsOf(path: string, text: string): Import[] {
  const specifier = /(?:\bfrom|\bimport|\bimport\(|\brequire\()\s*['"](\.{1,2}\/[^'"]+)['"]/g;
  return [...withoutComments(text).matchAll(specifier)].map(([, target]) => ({
    from: path,
    to: posix.join(posix.dirname(path), target!),
  }));
}

/** Like `fault`, for the additional rules about imports from a file in `features/`. */
function featureFault({ from, to }: Import, { layers, features }: Layers): string | undefined {
  const [, , source = '', sourcePart = ''] = from.split('/');
  const [, folder = '', target = '', targetPart = ''] = to.split('/');
  const isPure = features.pure.includes(sourcePart);
  if (folder !== 'features') {
    return isPure && layers[folder]! >= layers[features.pureBelow]! ? 'is not pure' : undefined;
  }
  if (source !== target && features.mayImport[source]?.includes(target) !== true)
    return 'goes to another feature';
  return isPure && !features.pure.includes(targetPart) ? 'is not pure' : undefined;
}

/** Returns the reason why the import is forbidden, or undefined if it is allowed. */
function fault({ from, to }: Import, rules: Layers): string | undefined {
  const { layers, side, independent } = rules;
  const [source, target] = [topFolder(from), topFolder(to)];
  if (!to.startsWith('src/')) return 'leaves src/';
  const ofFeature = source === 'features' ? featureFault({ from, to }, rules) : undefined;
  if (ofFeature !== undefined || source === target) return ofFeature;
  if (independent.some((pair) => pair.includes(source) && pair.includes(target)))
    return 'independent';
  const sourceSide = side[source];
  const targetLayer = layers[target];
  if (sourceSide !== undefined) {
    if (sourceSide.also.includes(target)) return undefined;
    if (targetLayer === undefined) return 'goes to another side folder';
    if (target === 'nodejs') return 'takes the real world into a side folder';
    return targetLayer <= sourceSide.below ? undefined : 'goes up';
  }
  const sourceLayer = layers[source];
  if (sourceLayer === undefined) return 'comes from a folder that is not in the table';
  if (targetLayer !== undefined) return targetLayer < sourceLayer ? undefined : 'does not go down';
  // Folders such as `client` and `sim` are outside the numbered layers (`side` in layers.json).
  // Among the layers, only the top ones, `server` and `cli`, are allowed to import them.
  if (side[target] !== undefined && sourceLayer >= layers['server']!) return undefined;
  return 'goes to a folder that it may not know';
}

/**
 * Finds import cycles with Tarjan's algorithm for strongly connected components. Returns a sorted
 * list of files for each cycle.
 */
function circles(all: readonly Import[]): string[][] {
  const targets = new Map<string, string[]>();
  for (const { from, to } of all) targets.set(from, [...(targets.get(from) ?? []), to]);
  const order = new Map<string, number>();
  const lowest = new Map<string, number>();
  const open: string[] = [];
  const found: string[][] = [];
  const visit = (file: string): void => {
    const place = order.size;
    order.set(file, place);
    lowest.set(file, place);
    open.push(file);
    for (const to of targets.get(file) ?? []) {
      if (!order.has(to)) visit(to);
      if (open.includes(to)) lowest.set(file, Math.min(lowest.get(file)!, lowest.get(to)!));
    }
    if (lowest.get(file) !== place) return;
    const loop = open.splice(open.indexOf(file));
    if (loop.length > 1) found.push(loop.toSorted());
  };
  for (const file of targets.keys()) if (!order.has(file)) visit(file);
  return found;
}

const BROKER_FOLDERS = new Set([
  'broker',
  'features',
  'cluster',
  'host',
  'partition',
  'storage',
  'raft',
]);

/**
 * True if this import goes from the console's Raft tutorial to the Raft core. Such imports are
 * allowed, because the tutorial runs the real Raft core in the browser and plays back Raft traces.
 */
function isRaftTutorial({ from, to }: Import): boolean {
  const isTutorial =
    from.startsWith('src/console/raft-tutorial/') ||
    from === 'src/console/simulation-playback-page.tsx';
  return isTutorial && topFolder(to) === 'raft';
}

/**
 * Returns the imports of broker code in `folder`, and in all files that `folder` imports directly
 * or indirectly.
 */
function brokerImportsFrom(folder: string, all: readonly Import[]): Import[] {
  const byFile = new Map<string, Import[]>();
  for (const one of all) byFile.set(one.from, [...(byFile.get(one.from) ?? []), one]);
  const reached = new Set([...byFile.keys()].filter((file) => topFolder(file) === folder));
  const found: Import[] = [];
  for (const file of reached) {
    for (const one of byFile.get(file) ?? []) {
      if (!BROKER_FOLDERS.has(topFolder(one.to))) reached.add(one.to);
      else if (!isRaftTutorial(one)) found.push(one);
    }
  }
  return found;
}

describe('the layer check', () => {
  it('finds some imports in the sources, so it cannot pass merely because it saw none', () => {
    expect(files.length).toBeGreaterThanOrEqual(30);
    expect(imports.length).toBeGreaterThanOrEqual(60);
  });

  it('assigns every folder of src/ to exactly one entry in layers.json', () => {
    const present = visibleNames(`${ROOT}src`).filter((name) => name !== 'layers.json');
    const named = [...Object.keys(table.layers), ...Object.keys(table.side)];
    expect(present.filter((name) => !named.includes(name))).toEqual([]);
    expect(new Set(named).size).toBe(named.length);
  });

  it('finds no import in the sources that violates the layer rules', () => {
    const faults = imports.flatMap((one) => {
      const why = fault(one, table);
      return why === undefined ? [] : [`${one.from} imports ${one.to}: ${why}`];
    });
    expect(faults).toEqual([]);
  });

  it.each([
    ['src/base/a.ts', 'src/model/b.ts', 'does not go down'],
    ['src/platform/a.ts', 'src/model/b.ts', 'does not go down'],
    ['src/raft/a.ts', 'src/storage/b.ts', 'independent'],
    ['src/storage/a.ts', 'src/raft/b.ts', 'independent'],
    ['src/sim/a.ts', 'src/nodejs/b.ts', 'takes the real world into a side folder'],
    ['src/sim/a.ts', 'src/cli/b.ts', 'goes up'],
    ['src/client/a.ts', 'src/sim/b.ts', 'goes to another side folder'],
    ['src/broker/a.ts', 'src/sim/b.ts', 'goes to a folder that it may not know'],
    ['src/broker/a.ts', 'test/support/b.ts', 'leaves src/'],
    ['src/new/a.ts', 'src/base/b.ts', 'comes from a folder that is not in the table'],
    ['src/cluster/a.ts', 'src/features/groups/b.ts', 'does not go down'],
    ['src/features/groups/a.ts', 'src/broker/b.ts', 'does not go down'],
    ['src/features/groups/a.ts', 'src/features/share/b.ts', 'goes to another feature'],
    ['src/features/streams/a.ts', 'src/features/groups/b.ts', 'goes to another feature'],
    ['src/features/share/state/a.ts', 'src/features/share/b.ts', 'is not pure'],
    ['src/features/archive/format/a.ts', 'src/partition/b.ts', 'is not pure'],
    ['src/features/share/state/a.ts', 'src/features/groups/state/b.ts', undefined],
    ['src/features/share/a.ts', 'src/features/groups/b.ts', undefined],
    ['src/cli/a.ts', 'src/client/b.ts', undefined],
    ['src/sim/a.ts', 'src/client/b.ts', undefined],
    ['src/sim/a.ts', 'src/broker/b.ts', undefined],
    ['src/raft/a.ts', 'src/raft/b.ts', undefined],
  ])('classifies an import from %s to %s (expected violation: %s)', (from, to, verdict) => {
    expect(fault({ from, to }, table)).toBe(verdict);
  });

  it.each(['client', 'console'])(
    'confirms that client-side code imports no broker code, directly or indirectly (here the %s folder)',
    (folder) => {
      expect(brokerImportsFrom(folder, imports)).toEqual([]);
    },
  );

  it('detects client code that imports broker code indirectly, through another module', () => {
    const indirect = { from: 'src/gateway/b.ts', to: 'src/host/c.ts' };
    const unrelated = { from: 'src/gateway/d.ts', to: 'src/broker/e.ts' };
    const all = [{ from: 'src/client/a.ts', to: 'src/gateway/b.ts' }, indirect, unrelated];
    expect(brokerImportsFrom('client', all)).toEqual([indirect]);
  });

  it('finds no import cycles, including type imports', () => {
    expect(circles(imports)).toEqual([]);
  });

  it('detects an import cycle', () => {
    const links = ['a b', 'b c', 'c d', 'd b', 'd e', 'e f', 'a f'];
    const asImports = links.map((link) => link.split(' ')).map(([from, to]) => ({ from, to }));
    expect(circles(asImports as Import[])).toEqual([['b', 'c', 'd']]);
  });

  it('recognizes every import syntax', () => {
    const text = `
      import { a } from './a.ts';
      import type { B } from '../raft/b.ts';
      export * from "../base/c.ts";
      import '../nodejs/d.ts';
      const e = await import('../cli/e.ts');
      // import { f } from '../cli/main.ts';
      import {
        g,
      } from '../model/g.ts';`;
    expect(importsOf('src/host/x.ts', text).map(({ to }) => to)).toEqual([
      'src/host/a.ts',
      'src/raft/b.ts',
      'src/base/c.ts',
      'src/nodejs/d.ts',
      'src/cli/e.ts',
      'src/model/g.ts',
    ]);
  });
});
