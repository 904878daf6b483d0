// Goal: no link or file reference is broken.
// Method: check that every link in a Markdown page points to an existing file and heading. Then
// check that every file that the docs or the code comments mention exists.
import { existsSync, readdirSync } from 'node:fs';
import { posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ROOT, textFiles, type SourceFile } from './sources.ts';

const SELF = 'test/tidy/references.test.ts';

const pages = [...textFiles('docs', ['.md']), ...textFiles('.', ['.md'], { recursive: false })];
const code = ['src', 'test', 'bench', 'config']
  .flatMap((folder) =>
    textFiles(folder, ['.ts', '.tsx', '.js', '.mjs', '.proto', '.json', '.yaml', '.hex', '.txt']),
  )
  .filter(({ path }) => path !== SELF);
const FOLDERS = new Set(
  ['.', 'src', 'test'].flatMap((folder) =>
    readdirSync(ROOT + folder, { withFileTypes: true })
      .filter((entry) => entry.isDirectory())
      .map(({ name }) => name),
  ),
);
/**
 * The patterns for resolving a path that a documentation page mentions, where `*` stands for that
 * path. A page is allowed to omit the leading `src/` or `test/`, and the file extension.
 */
const PLACES = ['*', 'src/*', 'test/*'].flatMap((place) => [
  place,
  `${place}.ts`,
  `${place}.test.ts`,
]);
/**
 * Directories that contain generated files. A reference to one of them is valid even if the
 * directory does not exist yet.
 */
const WRITTEN = ['bench/results', 'dist/console', 'dist/openapi.json', 'node_modules/.cache'];
const paths = new Set([...pages, ...code].map(({ path }) => path));
const names = new Set([...paths].flatMap(endingsOf));

/**
 * Returns every suffix by which a file can be referenced. For `a/b/c.ts`, these are `a/b/c.ts`,
 * `b/c.ts` and `c.ts`.
 */
function endingsOf(path: string): string[] {
  const parts = path.split('/');
  return parts.map((_, from) => parts.slice(from).join('/'));
}

function withoutCodeBlocks(text: string): string {
  return text.replaceAll(/^(?:```[\s\S]*?^```|(?: {4}|\t).*)$/gm, '');
}

/** Returns the link anchors that GitHub generates for the headings in a Markdown text. */
function anchorsOf(text: string): Set<string> {
  const anchors = new Set<string>();
  for (const [, title] of withoutCodeBlocks(text).matchAll(/^#{1,6}\s+(.+?)\s*#*$/gm)) {
    const slug = title!
      .toLowerCase()
      .replaceAll(/\[([^\]]*)\]\([^)]*\)/g, '$1')
      .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
      .replaceAll(/\s/g, '-');
    let anchor = slug;
    for (let again = 1; anchors.has(anchor); again += 1) anchor = `${slug}-${again}`;
    anchors.add(anchor);
  }
  return anchors;
}

/** Returns the targets of the links and images in a Markdown text, excluding external URLs. */
function linksOf(text: string): string[] {
  return [...withoutCodeBlocks(text).matchAll(/\]\(([^)\s]+)\)|\bsrc(?:set)?="([^"]+\.png)"/g)]
    .map(([, link, picture]) => (link ?? picture)!)
    .filter((target) => !/^[a-z]+:/.test(target));
}

function deadLinks({ path, text }: SourceFile, all: readonly SourceFile[]): string[] {
  return linksOf(text).flatMap((link) => {
    const [file, anchor] = link.split('#') as [string, string | undefined];
    const target = file === '' ? path : posix.join(posix.dirname(path), file);
    if (!existsSync(ROOT + target)) return [`${path}: ${link}`];
    const page = all.find((one) => one.path === target);
    if (anchor === undefined || page === undefined || anchorsOf(page.text).has(anchor)) return [];
    return [`${path}: ${link} (no such heading)`];
  });
}

/**
 * Returns the documents that this file mentions but that do not exist. It checks every Markdown
 * file name, such as `RAFT.md`, and every path under docs/.
 */
function deadCitations({ path, text }: SourceFile): string[] {
  const cited = text.matchAll(
    /(?<![\w/.-])(?:[\w-]+\/)*[\w-]+\.md\b|\b(?<!(?:e2e|tooling)\/)docs\/[\w./-]*\w/g,
  );
  return [...cited]
    .map(([name]) => name)
    .filter(
      (name) => !existsSync(ROOT + name) && !existsSync(`${ROOT}${posix.dirname(path)}/${name}`),
    )
    .map((name) => `${path}: ${name}`);
}

/**
 * Returns the paths that a documentation page mentions in backticks but that do not exist. A path
 * can name a file (`raft/raft-node.ts`) or a directory (`src/storage/`).
 */
function deadPaths({ path, text }: SourceFile): string[] {
  return [...withoutCodeBlocks(text).matchAll(/`([\w.-]+(?:\/[\w.-]+)+)\/?`/g)]
    .map(([, name]) => name!)
    .filter((name) => FOLDERS.has(name.split('/')[0]!) && !WRITTEN.includes(name))
    .filter((name) => !PLACES.some((place) => existsSync(ROOT + place.replace('*', name))))
    .map((name) => `${path}: ${name}`);
}

/** Returns the source file paths that are mentioned in the file's comments but do not exist. */
function deadSources({ path, text }: SourceFile): string[] {
  return [...text.matchAll(/\/\*[\s\S]*?\*\/|(?:^|\s)\/\/.*$/gm)]
    .flatMap(([comment]) => [
      ...comment.matchAll(/(?:[\w.-]+\/)+[\w-]+(?:\.[\w-]+)*\.(?:ts|proto)\b/g),
    ])
    .map(([name]) => name)
    .filter((name) => !names.has(name.replace(/^(?:\.{1,2}\/)+/, '')))
    .map((name) => `${path}: ${name}`);
}

describe('references', () => {
  it('are checked in more than 10 documentation pages and more than 500 source files', () => {
    expect(pages.length).toBeGreaterThan(10);
    expect(pages.flatMap(({ text }) => linksOf(text)).length).toBeGreaterThan(50);
    expect(code.length).toBeGreaterThan(500);
  });

  it('from one documentation page to another point to an existing file and heading', () => {
    expect(pages.flatMap((page) => deadLinks(page, pages))).toEqual([]);
  });

  it('to documents point to existing files', () => {
    expect([...pages, ...code].flatMap(deadCitations)).toEqual([]);
  });

  it('to source files point to existing files', () => {
    expect(pages.flatMap(deadPaths)).toEqual([]);
    expect(code.flatMap(deadSources)).toEqual([]);
  });

  it('from the testing guide name only existing scenarios of the scale suite', () => {
    const { text: manual } = pages.find(({ path }) => path === 'docs/internals/testing.md')!;
    const { text: main } = code.find(({ path }) => path === 'test/suites/scale/main.ts')!;
    const paragraph = manual
      .split('\n')
      .find((line) => line.startsWith('`npm run suite -- scale'))!;
    const named = [...paragraph.matchAll(/`([a-z-]+)`/g)].map(([, name]) => name!);
    expect(named).not.toEqual([]);
    expect(named.filter((name) => !new RegExp(`^  '?${name}'?:`, 'm').test(main))).toEqual([]);
  });

  it('that point to a missing file or heading are reported as broken', () => {
    const text =
      '# A b\n[1](gone.md) [2](#a-b) [3](#gone) GONE.md `raft/gone.ts` `raft/raft-node.ts`';
    const image = { path: 'docs/internals/raft.md', text: '<img alt="A" src="gone.png">' };
    expect(deadLinks(image, [image])).toEqual(['docs/internals/raft.md: gone.png']);
    const page = { path: 'docs/internals/raft.md', text };
    expect(deadLinks(page, [page])).toEqual([
      'docs/internals/raft.md: gone.md',
      'docs/internals/raft.md: #gone (no such heading)',
    ]);
    expect(deadCitations(page)).toEqual([
      'docs/internals/raft.md: gone.md',
      'docs/internals/raft.md: GONE.md',
    ]);
    expect(deadPaths(page)).toEqual(['docs/internals/raft.md: raft/gone.ts']);
    const comments =
      '/** See raft/gone.ts and raft/raft-node.ts. */\nconst a = 1; // ../raft/lost.ts';
    expect(deadSources({ path: 'src/raft/x.ts', text: comments })).toEqual([
      'src/raft/x.ts: raft/gone.ts',
      'src/raft/x.ts: ../raft/lost.ts',
    ]);
  });
});
