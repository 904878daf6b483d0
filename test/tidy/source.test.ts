// Goal: enforce conventions that the compiler and the linter do not check and reviewers forget.
// Method: scan the text of every source file.
import { describe, expect, it } from 'vitest';
import { readJson, sourceFiles, textFiles, topFolder, withoutComments } from './sources.ts';

/**
 * The folders that compile without Node's types. This list must match
 * config/tooling/tsconfig.pure.json.
 */
const PURE = [
  'api',
  'base',
  'broker',
  'cluster',
  'config',
  'features',
  'host',
  'metadata',
  'model',
  'partition',
  'platform',
  'protocol',
  'raft',
  'record',
  'schema',
  'sim',
  'storage',
];
/**
 * Other paths that must compile without Node's types, along with everything that they import: the
 * core of the client and the gateway sessions. The rest of `client` and `gateway` is allowed to use
 * Node.
 */
const PURE_FILES = ['client/kafka.ts', 'gateway/kafka', 'gateway/ws/session.ts'];
/**
 * The simulator's command-line programs. They are exempt from the ban on Node APIs in `PURE`
 * folders, because they have to read files and start processes.
 */
const PROGRAMS = /^src\/sim\/(?:main\.ts|seed-runner\/)/;

const source = sourceFiles('src');
const all = [...source, ...sourceFiles('test'), ...sourceFiles('bench')];

/** `path:line: text` of every line of code that matches. */
function hits(files: typeof all, pattern: RegExp, strip = withoutComments): string[] {
  return files.flatMap(({ path, text }) =>
    strip(text)
      .split('\n')
      .flatMap((line, i) => (pattern.test(line) ? [`${path}:${i + 1}: ${line.trim()}`] : [])),
  );
}

describe('the sources', () => {
  it('are found by the file search, so that the other checks do not run on an empty list', () => {
    expect(source.length).toBeGreaterThanOrEqual(30);
    expect(all.length).toBeGreaterThan(source.length);
  });

  it('use only named exports', () => {
    const configured = all.filter(({ path }) => !path.endsWith('.config.ts'));
    expect(hits(configured, /\bexport default\b/)).toEqual([]);
  });

  it('contain no comments that mark unfinished work', () => {
    const others = all.filter(({ path }) => path !== 'test/tidy/source.test.ts');
    expect(hits(others, /\b(?:TODO|FIXME|XXX)\b/, (text) => text)).toEqual([]);
  });

  it('have kebab-case file names, and no generic ones', () => {
    const names = source.map(({ path }) => path.split('/').at(-1)!);
    expect(names.filter((name) => !/^[a-z0-9]+(?:-[a-z0-9]+)*(?:\.d)?\.tsx?$/.test(name))).toEqual(
      [],
    );
    expect(
      names.filter((name) => /\b(?:utils?|helpers?|manager|common|misc)\b/.test(name)),
    ).toEqual([]);
  });

  it('never contain `...{`, because spreading an object literal hides misspelled properties from the compiler', () => {
    const others = all.filter(({ path }) => path !== 'test/tidy/source.test.ts');
    expect(
      hits(
        others.filter(({ path }) => path.endsWith('.ts')),
        /\.\.\.\{/,
      ),
    ).toEqual([]);
  });

  it('use `sleep` from platform/timers.ts instead of defining their own', () => {
    // Matches a hand-written sleep, such as `new Promise((resolve) => setTimeout(resolve, ms))`.
    const privateSleep =
      /new Promise(?:<void>)?\(\s*\((\w+)\) =>[\s{]*(?:void )?(?:[\w.]+\.setTimer\([^;]*, \1\)|setTimeout\(\1,)/;
    const found = source.filter(({ text }) => privateSleep.test(withoutComments(text)));
    // The console is exempt. The shared `sleep` needs a Clock, which would make the bundle of the
    // console's message browser too large.
    const paths = found.map(({ path }) => path);
    expect(paths.filter((path) => topFolder(path) !== 'console')).toEqual([]);
  });

  it("convert file URLs with `fileURLToPath`, because a URL's path has %20 in place of a space", () => {
    const scripts = ['config', 'docs', 'test'].flatMap((folder) =>
      textFiles(folder, ['.mjs', '.cjs']),
    );
    const files = [...all, ...sourceFiles('config'), ...scripts];
    const found = files.filter(({ text }) => {
      const code = withoutComments(text);
      const names = [...code.matchAll(/(\w+) = new URL\([^;]*import\.meta\.url,?\s*\);/g)];
      return (
        /import\.meta\.url,?\s*\)\s*\.pathname/.test(code) ||
        names.some(([, name]) => new RegExp(`\\b${name}(?:,?\\s*\\))?\\.pathname`).test(code))
      );
    });
    expect(found.map(({ path }) => path)).toEqual([]);
  });

  it("read the machine's date only to compare clocks, and otherwise use the cluster's", () => {
    // A broker hands its parts a `ClusterClock`, and the pure layers cannot reach `Date.now`.
    const users = source.filter(({ text }) => /\bmachineClock\b/.test(withoutComments(text)));
    expect(users.map(({ path }) => path)).toEqual([
      'src/broker/admin-operations/describe-local-broker.ts',
      'src/broker/admin-operations/operation-context.ts',
      'src/broker/broker-node.ts',
      'src/broker/broker.ts',
      'src/cluster/context.ts',
      'src/cluster/time/cluster-clock.ts',
      'src/cluster/time/cluster-time.ts',
    ]);
    const writers = source.filter(({ path }) =>
      /^src\/(?:json-socket|gateway\/http\/(?:topics|streams))\//.test(path),
    );
    expect(hits(writers, /\bDate\.now\b|\bnew Date\(\)/)).toEqual([]);
  });

  it('use the `private` keyword instead of `#` fields', () => {
    // Only a `#` field can be hidden on a plain object.
    const found = hits(source, /^\s*(?:static\s+|readonly\s+)*#\w+/);
    expect(found.filter((hit) => !hit.startsWith('src/client/topic/record-signal.ts'))).toEqual([]);
  });
});

describe('the folders that must run without Node or browser APIs', () => {
  it('are the same folders that tsconfig.pure.json includes', () => {
    const { include } = readJson('config/tooling/tsconfig.pure.json') as { include: string[] };
    const folders = include
      .filter((path) => path.startsWith('../../src/'))
      .map((path) => path.slice(10));
    expect(folders.sort()).toEqual([...PURE, ...PURE_FILES].sort());
  });

  it('include every folder in the layers below the gateways', () => {
    const { layers } = readJson('src/layers.json') as { layers: Record<string, number> };
    const below = Object.keys(layers).filter((folder) => layers[folder]! < layers['gateway']!);
    // Its job is to adapt a package of Node.
    expect(below.filter((folder) => !PURE.includes(folder))).toEqual(['websocket']);
  });

  it('do not use Buffer, process, Node modules, or the global clock, timers or random numbers', () => {
    const pure = source.filter(
      ({ path }) => PURE.includes(topFolder(path)) && !PROGRAMS.test(path),
    );
    expect(pure.length).toBeGreaterThan(20);
    // The pattern allows `process.roles`, which is a Kafka setting and not a use of Node's
    // `process`.
    const world =
      /\bBuffer\b|\bDate\.now\b|\bnew Date\(\)|\bMath\.random\b|\bprocess\.(?!roles\b)|\bset(?:Timeout|Interval|Immediate)\b|['"]node:/;
    expect(hits(pure, world)).toEqual([]);
  });
});
