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

/** The README's consumer runs until Ctrl-C, so this one takes its place. */
const READ_BACK = `
for await (const { value } of kafka.topic('orders').consume({ groupId: 'g', fromBeginning: true })) {
  if (value.item !== 'tea') throw new Error('The consumer received another record.');
  break;
}
`;

export function readmeProgram(urls: readonly string[], entryPoint: string): string {
  const hello = programOf('README.md', 'hello.mjs', urls);
  return `${hello.replace('flotilla/client', entryPoint)}${READ_BACK}`;
}
