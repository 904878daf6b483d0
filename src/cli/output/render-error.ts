/**
 * Turns every CLI error into text: one sentence and a next step, with a stack trace only if
 * FLOTILLA_DEBUG=1. Errors are identified by `name` and `code` instead of by class, because every
 * command loads this file and it must not pull in broker code.
 */
import { CommanderError } from 'commander';
import type { ErrorName } from '../../model/errors.ts';
import { CliError } from '../cli-error.ts';
import { oneLine } from './table.ts';
import { problemOf } from '../../model/problem.ts';

export interface RenderedError {
  /** The error text to print. Empty if help was shown and there is nothing more to print. */
  readonly text: string;
  readonly exitCode: number;
}

const DEBUG_HINT = 'run the command again with FLOTILLA_DEBUG=1 to see the stack trace.';

/** Suggested next steps. Errors without an entry are self-explanatory. */
const NEXT_STEPS: Partial<Record<ErrorName, string>> = {
  UNKNOWN_TOPIC_OR_PARTITION: 'list the topics with: npx flotilla topic list',
  LEADER_NOT_AVAILABLE: 'see which brokers are running: npx flotilla cluster health',
  NOT_CONTROLLER: 'see which brokers are running: npx flotilla cluster health',
  NOT_LEADER_OR_FOLLOWER: 'see the leaders with: npx flotilla leaders',
  REQUEST_TIMED_OUT: 'see whether a majority is running: npx flotilla cluster health',
  NETWORK_EXCEPTION: 'see which brokers are running: npx flotilla cluster health',
  NOT_ENOUGH_REPLICAS: 'see which brokers are running: npx flotilla cluster health',
  INVALID_REPLICATION_FACTOR:
    'add brokers, or use a topic with fewer replicas: npx flotilla topic create NAME --replication-factor N',
  INVALID_PARTITIONS: 'see the current numbers with: npx flotilla topic list',
  INVALID_CONFIG:
    'docs/reference/settings.md lists the settings of topics and groups, and their values.',
  TOPIC_ALREADY_EXISTS: 'see the topics with: npx flotilla topic list',
  OFFSET_OUT_OF_RANGE: 'read from the start with: -o start',
  THROTTLING_QUOTA_EXCEEDED: 'try again in a moment.',
  COORDINATOR_NOT_AVAILABLE: 'see which brokers are running: npx flotilla cluster health',
  COORDINATOR_LOAD_IN_PROGRESS: 'try again in a moment.',
  NOT_COORDINATOR: 'try again in a moment.',
  GROUP_ID_NOT_FOUND: 'list the groups with: npx flotilla group list',
  NON_EMPTY_GROUP: 'stop its consumers, then run the command again.',
  UNKNOWN_MEMBER_ID: 'stop the consumers of the group, then run the command again.',
  SASL_AUTHENTICATION_FAILED:
    'log in with --user NAME --password-file FILE, or with --token-file FILE.',
  KAFKA_STORAGE_ERROR: 'check the log of the broker that leads the partition.',
};

const SYSTEM_SENTENCES: Readonly<Record<string, (path: string) => string>> = {
  ENOENT: (path) => `${path} does not exist.`,
  EACCES: (path) => `This user has no permission to use ${path}.`,
  EPERM: (path) => `This user has no permission to use ${path}.`,
  EROFS: (path) => `${path} is on a file system that is mounted read-only.`,
  ENOTDIR: (path) => `A part of ${path} is a file, not a directory.`,
  EISDIR: (path) => `${path} is a directory, not a file.`,
  ENOSPC: (path) => `${path} cannot grow: its disk is full.`,
  EMFILE: () => 'This process has too many files open.',
};

export interface RenderOptions {
  readonly isDebug?: boolean;
  /** The help command that a usage error tells the user to run. */
  readonly helpCommand?: string;
}

export function renderError(error: unknown, options: RenderOptions = {}): RenderedError {
  const rendered = withoutStack(error, options.helpCommand ?? 'npx flotilla --help');
  if (options.isDebug !== true || !(error instanceof Error) || rendered.text === '')
    return rendered;
  return { ...rendered, text: `${rendered.text}\n${stackOf(error)}` };
}

function withoutStack(error: unknown, helpCommand: string): RenderedError {
  if (error instanceof CliError) return formatError(error.message, error.next, error.exitCode);
  if (error instanceof CommanderError) return renderUsageError(error, helpCommand);
  if (!(error instanceof Error)) return formatError(String(error), DEBUG_HINT);
  const { errorName } = error as Error & { errorName?: ErrorName };
  const { text, next } = problemOf(error);
  if (errorName !== undefined) return formatError(text, next ?? NEXT_STEPS[errorName]);
  const system = systemSentence(error);
  if (system !== undefined) return formatError(system);
  return formatError(text, next ?? (isExpected(error) ? undefined : DEBUG_HINT));
}

/** Describes a known operating system error. Undefined for all other errors. */
export function systemSentence(error: unknown): string | undefined {
  const { code, path } = error as { readonly code?: unknown; readonly path?: unknown };
  const sentence = typeof code === 'string' ? SYSTEM_SENTENCES[code] : undefined;
  return sentence?.(typeof path === 'string' ? path : 'A file');
}

/** True for errors whose message was written for users. */
function isExpected(error: Error): boolean {
  const builtIn = ['Error', 'TypeError', 'RangeError', 'ReferenceError', 'SyntaxError'];
  return !builtIn.includes(error.name) && error.name !== 'InvariantViolation';
}

/**
 * Formats a usage error from Commander. Commander also throws after it has printed the help or the
 * version, and in those cases there is nothing more to print.
 */
function renderUsageError(error: CommanderError, helpCommand: string): RenderedError {
  if (error.exitCode === 0) return { text: '', exitCode: 0 };
  if (error.code === 'commander.help') return { text: '', exitCode: 1 };
  const sentence = asOneSentence(error.message.replace(/^error: /, '').trim());
  return formatError(
    sentence.charAt(0).toUpperCase() + sentence.slice(1),
    `see the usage with: ${helpCommand}`,
  );
}

/**
 * Rewords Commander's `option '-n <n>' argument '0' is invalid. It must be 1.` as `"0" is not a
 * valid value for -n <n>: it must be 1.`
 */
function asOneSentence(message: string): string {
  const ofOption = /^option '(.+?)' argument '(.*?)' is invalid\. (.)(.*)$/s.exec(message);
  const ofArgument =
    /^command-argument value '(.*?)' is invalid for argument '(.+?)'\. (.)(.*)$/s.exec(message);
  const [name, value] = ofOption?.slice(1, 3) ?? ofArgument?.slice(1, 3).reverse() ?? [];
  const [first, rest] = (ofOption ?? ofArgument)?.slice(3, 5) ?? [];
  if (name === undefined || first === undefined) return message;
  return `"${value}" is not a valid value for ${name}: ${first.toLowerCase()}${rest}`;
}

function formatError(sentence: string, next?: string, exitCode = 1): RenderedError {
  const joined = oneLine(sentence.trim());
  const ended = /[.?!)]$/.test(joined) ? joined : `${joined}.`;
  const text = next === undefined ? `Error: ${ended}` : `Error: ${ended}\nNext: ${oneLine(next)}`;
  return { text, exitCode };
}

function stackOf(error: Error): string {
  const cause = error.cause instanceof Error ? `\nCaused by: ${stackOf(error.cause)}` : '';
  return `${error.stack ?? error.message}${cause}`;
}
