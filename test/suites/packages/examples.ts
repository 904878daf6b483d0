/** The manual's programs, pointed at a test cluster. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ROOT } from '../../support/built-command.ts';
import { codeBlocks } from '../../support/code-blocks.ts';

/** The code block of `page` that starts with the comment `// name`. */
export function programOf(page: string, name: string, urls: readonly string[]): string {
  const blocks = codeBlocks(readFileSync(join(ROOT, page), 'utf8'));
  const { code } = blocks.find((block) => block.code.startsWith(`// ${name}\n`))!;
  return code.replaceAll(/ws:\/\/127\.0\.0\.1:808(\d)/g, (_, n: string) => urls[Number(n) - 1]!);
}

export function readmeProgram(urls: readonly string[], entryPoint: string): string {
  return programOf('README.md', 'hello.mjs', urls).replace('flotilla/client', entryPoint);
}
