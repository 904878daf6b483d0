// Goal: the shell blocks of the README and of the quick start work when they are pasted in order
// into bash or zsh, and the open console shows the quick start's failover. Method: feeds the blocks
// to interactive shells in an empty project, with a real dev cluster on free ports. Scripts stand in
// for npm and npx. Tests are skipped if zsh or Chromium is missing.
import { outputFileSync, removeSync } from 'fs-extra/esm';
import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { builtCommand, ROOT } from '../../support/built-command.ts';
import { codeBlocks, isShell, type CodeBlock } from '../../support/code-blocks.ts';
import { projectDirectory } from '../../support/project-directory.ts';
import { freeDevPort } from '../cli/dev-process.ts';
import { chromium } from 'playwright-core';
import { chromiumPath } from '../../support/chromium.ts';
import { WAIT_MS_MAX } from '../../support/time-limits.ts';

const TEST_MS_MAX = 300_000;
/** Both are interactive, read commands from stdin without line editing, and exit on an error. */
const SHELLS = {
  bash: ['--norc', '--noediting', '-i', '-e', '+m', '-o', 'pipefail'],
  zsh: ['-f', '-i', '-e', '+m', '+Z', '-o', 'pipefail'],
};
type Shell = keyof typeof SHELLS;
/**
 * Matches the commands whose output is the same in every run. The output of other commands includes
 * timings, process IDs or partition leaders.
 */
const REPRODUCIBLE = /^(?:(?:node|npx flotilla (?:consume|topic create)) .*\n)+$/;
/**
 * Matches the status lines that `consume` writes to stderr. The example output in the docs includes
 * them, so the test removes them before comparing that output with stdout.
 */
const STATUS_LINES = /^(?:Joined group |\d+ records?, ).*\n/gm;

const README = readFileSync(join(ROOT, 'README.md'), 'utf8');
const QUICK_START = readFileSync(join(ROOT, 'docs/quick-start.md'), 'utf8');

function withPorts(text: string, port: number): string {
  return text.replaceAll(/:808([123])/g, (_, n: string) => `:${port + Number(n) - 1}`);
}

/**
 * Creates a project directory that contains the example programs of a page. Its `bin` directory has
 * stub scripts for `npm` and `npx`.
 */
async function createProject(blocks: readonly CodeBlock[], port: number): Promise<string> {
  const directory = await projectDirectory();
  const flotilla = `exec '${process.execPath}' '${await builtCommand()}'`;
  const scripts = {
    // Make `npm ci` and `npm test` do nothing. The package is already installed, and the real `npm
    // test` would run this test recursively.
    npm: `case "$*" in
      ci | test) ;;
      start) ${flotilla} dev --http-port ${port} ;;
      *) echo "Unexpected command: npm $*" >&2; exit 1 ;;
    esac`,
    // Setting FLOTILLA_BROKERS stops commands from falling back to the default ports, even if the
    // test's cluster has failed. wscat would need a download; json-socket.test.ts covers its route.
    npx: `[ "$1 $2" = '--yes wscat' ] && exit 0
    [ "$1" = flotilla ] || exit 1
    shift
    export FLOTILLA_BROKERS=${[0, 1, 2].map((i) => `ws://127.0.0.1:${port + i}`).join(',')}
    [ "$1" = bench ] && set -- "$@" --records 100 --warmup 0 --no-ceil
    ${flotilla} "$@"`,
  };
  for (const [name, script] of Object.entries(scripts)) {
    outputFileSync(join(directory, 'bin', name), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  }
  for (const { code } of blocks) {
    const name = /^\/\/ (\S+)\n/.exec(code)?.[1];
    if (name === undefined) continue;
    outputFileSync(join(directory, name), withPorts(code, port));
  }
  return directory;
}

class Terminal {
  stdout = '';
  stderr = '';
  readonly exitCode: Promise<number | null>;
  isOpen = true;
  private readonly pid: number;

  constructor(shell: Shell, directory: string, pasted: string) {
    const PATH = `${join(directory, 'bin')}:${process.env.PATH}`;
    // A separate session keeps the shell away from the developer's terminal.
    const child = spawn(shell, SHELLS[shell], {
      cwd: directory,
      env: { PATH, HOME: directory, TERM: 'dumb' },
      detached: true,
    });
    this.pid = child.pid!;
    child.stdout.on('data', (chunk: Buffer) => (this.stdout += chunk.toString()));
    child.stderr.on('data', (chunk: Buffer) => (this.stderr += chunk.toString()));
    this.exitCode = new Promise((resolve) => {
      child.once('close', (code) => {
        this.isOpen = false;
        resolve(code);
      });
    });
    child.stdin.end(pasted);
    onTestFinished(() => this.pressCtrlC());
  }

  private async pressCtrlC(): Promise<void> {
    if (this.isOpen) process.kill(-this.pid, 'SIGINT');
    await this.exitCode;
  }
}

/** Called after each block, with the port of broker 1. */
type AfterBlock = (code: string, port: number) => Promise<void>;

/** Starts the cluster with the page's first shell block, and then pastes the others in order. */
async function follow(page: string, shell: Shell, afterBlock?: AfterBlock): Promise<void> {
  const blocks = codeBlocks(page);
  const port = await freeDevPort();
  const directory = await createProject(blocks, port);
  onTestFinished(() => removeSync(directory));
  const paste = (code: string): Terminal => new Terminal(shell, directory, code);

  // Verify that zsh behaves as it does for a user at a terminal. Unlike bash, an interactive zsh
  // does not treat `#` as the start of a comment, so it prints `a # b`.
  const probe = paste('echo a # b\n');
  await probe.exitCode;
  expect(probe.stdout).toBe(shell === 'zsh' ? 'a # b\n' : 'a\n');

  const start = blocks.find(isShell)!.code;
  const cluster = paste(start);
  const isReady = (): boolean => cluster.stdout.includes('Ctrl-C stops all brokers.');
  await vi.waitUntil(() => isReady() || !cluster.isOpen, { timeout: TEST_MS_MAX });
  expect(isReady(), cluster.stderr).toBe(true);

  let compared = 0;
  for (const [at, block] of blocks.entries()) {
    if (!isShell(block) || block.code === start) continue;
    const terminal = paste(block.code);
    expect(await terminal.exitCode, `${block.code}${terminal.stderr}`).toBe(0);
    await afterBlock?.(block.code, port);
    if (!REPRODUCIBLE.test(block.code)) continue;
    expect(terminal.stdout, block.code).toBe(blocks[at + 1]?.code.replaceAll(STATUS_LINES, ''));
    compared += 1;
  }
  expect(compared).toBeGreaterThan(1);
}

describe.each(['bash', 'zsh'] as const)('when pasted into a shell (here %s)', (shell) => {
  const isMissing = spawnSync(shell, ['--version']).error !== undefined;

  it.skipIf(isMissing)('the commands in the README work', () => follow(README, shell));

  it.skipIf(isMissing)('the commands in the quick start work', () => follow(QUICK_START, shell));
});

it.skipIf(chromiumPath === undefined)(
  "the open console shows the quick start's failover",
  async () => {
    const browser = await chromium.launch({
      executablePath: chromiumPath!,
      args: ['--no-sandbox'],
    });
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    page.setDefaultTimeout(WAIT_MS_MAX);
    const link = /<(http:\S+#\/topics\/\S+)>/.exec(QUICK_START)!;
    const beforeLink = codeBlocks(QUICK_START.slice(0, link.index)).findLast(isShell)!.code;
    const seen: string[] = [];
    // The README's topics change which brokers lead the topics that are created after them.
    await follow(README + QUICK_START, 'bash', async (code, port) => {
      if (code === beforeLink) {
        await page.goto(withPorts(link[1]!, port));
        await page.getByText(/^Broker 3 has been the leader since/).waitFor();
        seen.push('old leader');
      } else if (code.includes('dev kill')) {
        await page
          .getByText(/^Broker [12] has been the leader since .* because .*broker 3\b/)
          .waitFor();
        seen.push('new leader');
      }
    });
    expect(seen).toEqual(['old leader', 'new leader']);
    expect(await page.getByText('Disconnected').count()).toBe(0);
  },
);
