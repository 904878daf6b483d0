/**
 * Builds the option tables in docs/reference/client.md and docs/reference/queues.md from the doc
 * comments of the client's types, so that editor tooltips and the manual agree. `npm run
 * docs` writes the tables, and a test checks that they are up
 * to date.
 */
import { readFileSync } from 'node:fs';

export interface ClientOption {
  readonly name: string;
  readonly text: string;
  /** The option's default value, from its `@default` tag. */
  readonly usual: string | undefined;
}

export const PAGES = ['docs/reference/client.md', 'docs/reference/queues.md'].map(
  (name) => new URL(`../../../${name}`, import.meta.url),
);

const TYPES = new URL('../../../src/client/types/', import.meta.url);
const FILES = ['config.ts', 'authentication-options.ts', 'producer.ts', 'consumer.ts', 'topic-reader.ts', 'share.ts'];
/** An option is left out of the manual if its doc comment matches this pattern. */
const UNLISTED = /\b(no effect|for simulations)\b/i;

/**
 * Returns the members of an interface that have a doc comment, except those that match UNLISTED.
 */
export function optionsOf(interfaceName: string): ClientOption[] {
  const sources = FILES.map((file) => readFileSync(new URL(file, TYPES), 'utf8')).join('');
  const body = new RegExp(`^export interface ${interfaceName} [^]*?^}`, 'm').exec(sources);
  if (body === null) throw new Error(`There is no interface ${interfaceName}.`);
  const members = body[0].matchAll(/^ {2}\/\*\*((?:(?!\*\/)[^])*)\*\/\n {2}(\w+)\??:/gm);
  return Array.from(members, ([, comment, name]) => {
    const words = comment!.replaceAll(/^\s*\* ?/gm, '').trim();
    const [text = '', usual] = words.split(/\s*@default /);
    return { name: name!, text: text.replaceAll('\n', ' '), usual };
  }).filter(({ text }) => !UNLISTED.test(text));
}

/**
 * Replaces the text between `<!-- options of A and B -->` and `<!-- end -->` with a table of the
 * options of the interfaces A and B.
 */
export function withOptions(page: string): string {
  return page.replaceAll(
    /(<!-- options of (.+?) -->\n)[^]*?(<!-- end -->)/g,
    (_, start: string, names: string, end: string) =>
      `${start}\n${tableOf(names.split(' and ').flatMap(optionsOf))}\n${end}`,
  );
}

function tableOf(options: readonly ClientOption[]): string {
  const rows = options.map(({ name, text, usual }) => {
    const cell = usual === undefined ? '' : `\`${usual}\` `;
    return `| \`${name}\` | ${cell}| ${text} |\n`;
  });
  return `| option | default | |\n| --- | --- | --- |\n${rows.join('')}`;
}
