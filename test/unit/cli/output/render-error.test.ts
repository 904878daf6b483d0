// Goal: the CLI prints an error as one sentence, usually followed by a suggested next step. It
// prints a stack trace only in debug mode.
// Method: render each kind of error and check the resulting text.
import { expect, test, vi } from 'vitest';
import { CliError } from '../../../../src/cli/cli-error.ts';
import { buildProgram, helpCommandFor } from '../../../../src/cli/command-registry.ts';
import { renderError } from '../../../../src/cli/output/render-error.ts';
import { invariant } from '../../../../src/base/invariant.ts';
import { MetadataImage } from '../../../../src/metadata/metadata-image.ts';
import { unknownTopic } from '../../../../src/cluster/topic-errors.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { DiskFault } from '../../../../src/platform/disk.ts';
import { printNotice } from '../../../../src/cli/output/stdout.ts';
import { withNext, ProblemError } from '../../../../src/model/problem.ts';

const text = (error: unknown) => renderError(error).text;

function caught(run: () => unknown): unknown {
  try {
    run();
  } catch (error) {
    return error;
  }
  throw new Error('nothing was thrown');
}

test('a CliError is rendered with its message, next step and exit code', () => {
  expect(renderError(new CliError('It is so', 'do that.', 3))).toEqual({
    text: 'Error: It is so.\nNext: do that.',
    exitCode: 3,
  });
});

test('a broker error is rendered with its message and the suggested next step for that type of error', () => {
  expect(text(new BrokerError('NOT_CONTROLLER'))).toBe(
    'Error: The metadata partition has no leader at the moment.\nNext: see which brokers are running: npx flotilla cluster health',
  );
});

test('a suggested command in a broker\'s error message is printed on its own "Next:" line, so that it can be copied', () => {
  expect(text(unknownTopic(new MetadataImage(), 'x'))).toBe(
    'Error: There is no topic "x".\nNext: create it with: npx flotilla topic create x',
  );
  const step = 'ask another broker, or see: npx flotilla cluster health';
  expect(text(new BrokerError('LEADER_NOT_AVAILABLE', withNext('It is so, and so', step)))).toBe(
    `Error: It is so, and so.\nNext: ${step}`,
  );
  const cause = new BrokerError('INVALID_REQUEST', withNext('It is so.', 'Do that.'));
  expect(text(new Error(`It failed: ${cause.message}`, { cause }))).toBe(
    'Error: It failed: It is so.\nNext: Do that.',
  );
});

test('a DiskFault, such as a locked data directory, is printed as one sentence without a "Next:" suggestion', () => {
  expect(text(new DiskFault('locked', '/d', 'process 7 holds the lock /d'))).toBe(
    'Error: process 7 holds the lock /d.',
  );
});

test('an operating system error is rendered as a plain sentence', () => {
  const error = Object.assign(new Error("ENOENT: no such file or directory, open '/x'"), {
    code: 'ENOENT',
    path: '/x',
  });
  expect(text(error)).toBe('Error: /x does not exist.');
});

test.each([
  new TypeError('x is not a function'),
  caught(() => invariant(false, 'a fact')),
  'a thrown string',
])('the output for an unexpected error (here %s) suggests how to get more detail', (error) => {
  expect(text(error)).toMatch(/^Error: .*\.\nNext: run the command again with FLOTILLA_DEBUG=1/);
  expect(text(error)).not.toContain('render-error.test');
});

test('a multiline error message is rendered on one line', () => {
  expect(text(new CliError('one\n  two'))).toBe('Error: one two.');
});

test('with FLOTILLA_DEBUG, the output includes the stack traces of the error and of its cause', () => {
  const error = new CliError('It is so');
  error.cause = new Error('deep down');
  const rendered = renderError(error, { isDebug: true }).text;
  expect(rendered).toContain('render-error.test');
  expect(rendered).toContain('Caused by: Error: deep down');
});

async function usage(...args: string[]): Promise<{ text: string; exitCode: number }> {
  const program = await buildProgram(args[0]);
  try {
    await program.parseAsync(['node', 'flotilla', ...args]);
  } catch (error) {
    return renderError(error, { helpCommand: helpCommandFor(program, args) });
  }
  throw new Error('it was accepted');
}

test('usage errors are rendered in the same format as other errors', async () => {
  expect(await usage('topic', 'create')).toEqual({
    text: "Error: Missing required argument 'name'.\nNext: see the usage with: npx flotilla topic create --help",
    exitCode: 1,
  });
  expect((await usage('consume', 'demo', '-o', 'soon')).text).toMatch(
    /^Error: "soon" is not a valid value for -o, --offset <offset>: it must be start/,
  );
  expect((await usage('raft', 'describe', 'demo')).text).toBe(
    'Error: "demo" is not a valid value for topic/partition: it must look like TOPIC/PARTITION, such as demo/0.\nNext: see the usage with: npx flotilla raft describe --help',
  );
  expect((await usage('consume', 'demo', '-n', '0')).text).toMatch(
    /^Error: "0" is not a valid value for -n, --count <n>: it must be a whole number, 1 or more\.\n/,
  );
  expect((await usage('leadres')).text).toContain('Did you mean leaders?');
  expect((await usage('dev', '--brokers', '0')).text).toContain('from 1 to 9');
});

test('a name that a client chose cannot control the terminal through an error or a notice', () => {
  const group = 'g\u001b[31m\r\nFAKE LINE';
  expect(text(new CliError(`The group ${group} is in use.`, `stop ${group}`))).toBe(
    'Error: The group g?[31m FAKE LINE is in use.\nNext: stop g?[31m FAKE LINE',
  );
  const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  printNotice(`The group ${group} is in use.`);
  expect(stderr.mock.calls).toEqual([['The group g?[31m FAKE LINE is in use.\n']]);
  stderr.mockRestore();
});

test.each(['\n', '\r\n', '\r', '\n\n  '])(
  'the line break %j in a message becomes a space',
  (gap) => {
    const hint = withNext(
      'There is no directory',
      `create it with: npx flotilla broker format${gap}Or join`,
    );
    expect(text(new ProblemError(hint))).toBe(
      'Error: There is no directory.\nNext: create it with: npx flotilla broker format Or join',
    );
    expect(text(new CliError(`It failed:${gap}no route${gap}`, `wait,${gap}then retry.`))).toBe(
      'Error: It failed: no route.\nNext: wait, then retry.',
    );
    const stderr = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    printNotice(`Warning:${gap}wrong version number${gap}`);
    expect(stderr.mock.calls).toEqual([['Warning: wrong version number\n']]);
    stderr.mockRestore();
  },
);
