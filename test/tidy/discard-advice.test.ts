// Goal: no message or page tells anyone to empty, delete or reformat a broker's directory. They name
// `broker discard`, which checks first, and messages do so through model/discard-advice.ts.
// Method: searches the code and the manual for the wordings that such advice has had.
import { expect, it } from 'vitest';
import { sourceFiles, textFiles, withoutComments, type SourceFile } from './sources.ts';

const ADVICE = 'src/model/discard-advice.ts';
const DESTROY = '(?:[Ee]mpty|[Dd]elete|[Ee]rase|[Ww]ipe|[Cc]lear|[Rr]eformat)';
const WHOSE = String.raw`(?:its|their|that|this|the|each|a) (?:(?:old |removed )?broker's )?`;
const WORDINGS = [
  new RegExp(String.raw`\b${DESTROY} ${WHOSE}(?:data director|director|disk\b|volume\b)`),
  new RegExp(String.raw`\b${DESTROY} (?:\`DATA|\$\{[\w.]*(?:[dD]ata|[dD]irectory))`),
  /director(?:y|ies) (?:can|may|should|must) be (?:deleted|emptied|erased|wiped)/,
  /\b(?:[Ss]tart|[Jj]oin)\b[^.;:\n]{0,30} with an empty (?:data )?(?:directory|one)/,
  /\b[Pp]rovide an empty (?:data )?directory/,
  /\b[Ff]ormat (?:the broker|it|the directory) again/,
  /\brm -r\w* \S*(?:flotilla|DATA)/,
];
/** These are about directories that are not a member's. */
const EXCEPTIONS = [
  // The copies in `set-aside`.
  'export those that you need, then delete that directory',
  // The whole cluster of `flotilla dev`.
  'in `.flotilla/` until you delete that directory',
  'Delete the directory to start over',
];

const code = sourceFiles('src').map(({ path, text }) => ({ path, text: withoutComments(text) }));
// The changelog quotes what earlier releases said.
const pages = [
  ...textFiles('docs', ['.md']),
  ...textFiles('.', ['.md'], { recursive: false }),
].filter(({ path }) => path !== 'docs/reference/changelog.md');

function otherAdviceIn({ path, text }: SourceFile): string[] {
  const rest = EXCEPTIONS.reduce((left, exception) => left.replace(exception, ''), text);
  return WORDINGS.flatMap((wording) => wording.exec(rest)?.[0] ?? []).map(
    (found) => `${path}: ${found}`,
  );
}

it("no message or page advises another way to get rid of a broker's data", () => {
  expect([...code, ...pages].flatMap(otherAdviceIn)).toEqual([]);
});

it('only one function writes the command into messages', () => {
  const writers = code.filter(({ text }) => text.includes('broker discard'));
  expect(writers.map(({ path }) => path)).toEqual([ADVICE]);
});

it.each([
  'Its data directory can be deleted.',
  'Empty its data directory, start it',
  'to add it again, empty ${dataDir}',
  'Then start each with an empty directory',
  'let this machine join with an empty one',
  "stop the command, delete that broker's directory",
  'provide an empty directory in the same place',
  'format the broker again with a new directory id',
  'before you empty its disk',
])('the search finds "%s"', (text) => {
  expect(otherAdviceIn({ path: 'page', text })).toHaveLength(1);
});
