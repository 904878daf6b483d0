/** Runs the programs of docs/guides/json-socket.md. Each one ends with its test. */
import { spawn, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { chromium, type Page } from 'playwright-core';
import { onTestFinished } from 'vitest';
import { ROOT } from './built-command.ts';
import { chromiumPath } from './chromium.ts';
import { codeBlocks } from './code-blocks.ts';

/** Another Python may come first in the path, but only this one has Debian's packages. */
const PYTHON = '/usr/bin/python3';
const BLOCKS = codeBlocks(readFileSync(join(ROOT, 'docs/guides/json-socket.md'), 'utf8'));

export const hasPython = spawnSync(PYTHON, ['-c', 'import websocket']).status === 0;

export function example(containing: string, url: string): string {
  const { code } = BLOCKS.find((block) => block.code.includes(containing))!;
  return code.replaceAll('ws://127.0.0.1:8081', url);
}

/** Returns a function that gives the program's output so far. */
export function runPython(program: string): () => string {
  const python = spawn(PYTHON, ['-c', program]);
  onTestFinished(() => void python.kill('SIGKILL'));
  let output = '';
  for (const pipe of [python.stdout, python.stderr]) pipe.on('data', (text) => (output += text));
  return () => output;
}

/** `printed` has the page's `console.log`, and `errors` the rest of its console. */
export async function openPage(
  url: string,
): Promise<{ page: Page; printed: string[]; errors: string[] }> {
  const browser = await chromium.launch({ executablePath: chromiumPath!, args: ['--no-sandbox'] });
  onTestFinished(() => browser.close());
  const page = await browser.newPage({ ignoreHTTPSErrors: true, bypassCSP: true });
  const [printed, errors]: [string[], string[]] = [[], []];
  page.on('console', (line) => (line.type() === 'log' ? printed : errors).push(line.text()));
  await page.goto(url);
  return { page, printed, errors };
}
