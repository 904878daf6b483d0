/**
 * Computes completions for a partial command line. It walks the real command tree, so it knows
 * every command and option. Topic, group and broker names come from the cluster if it responds
 * quickly.
 */
import type { Argument, Command, Option } from 'commander';
import type { BrokerOption } from '../connect/broker-urls.ts';
import type { NameKind } from './fetch-resource-names.ts';

export interface Candidate {
  readonly value: string;
  readonly description?: string;
}

export type ReadNames = (kind: NameKind, options: BrokerOption) => Promise<readonly string[]>;

/**
 * The options that say how to connect to the cluster. If the user has already typed them,
 * completion uses them to fetch names.
 */
const CONNECTION_OPTIONS: readonly string[] = [...['broker', 'user', 'passwordFile', 'tokenFile']];
const ARGUMENTS: Readonly<Record<string, NameKind>> = {
  topic: 'topics',
  'topic/partition': 'partitions',
  group: 'groups',
  node: 'brokers',
  old: 'brokers',
  new: 'brokers',
  broker: 'brokers',
  'transactional-id': 'transactional-ids',
};
const OPTIONS: Readonly<Record<string, NameKind>> = {
  '--topic': 'topics',
  '--group': 'groups',
  '--share-group': 'groups',
  '--transactional-id': 'transactional-ids',
  '--hanging': 'partitions',
};

/** `words` are the words after `flotilla`. The last one is incomplete and may be empty. */
export async function complete(
  program: Command,
  words: readonly string[],
  readNames: ReadNames,
): Promise<Candidate[]> {
  // Bash splits `--option=value` into three words. Drop each `=`, unless it is the word that is
  // being completed.
  const parts = words.filter((word, at) => word !== '=' || at === words.length - 1);
  const last = parts.pop() ?? '';
  const typed = last === '=' ? '' : last;
  const line = new CommandLine(program);
  for (const word of parts) line.take(word);
  const [, name, begun] = /^(--[\w-]+)=(.*)$/s.exec(typed) ?? [];
  if (name !== undefined && begun !== undefined) {
    line.take(name);
    const values = await valuesOf(line, readNames);
    return startingWith(begun, values).map((one) => ({ ...one, value: `${name}=${one.value}` }));
  }
  if (line.awaited === undefined && typed.startsWith('-')) {
    return startingWith(typed, optionsOf(line.command));
  }
  return startingWith(typed, await valuesOf(line, readNames));
}

/** The parser state for a partial command line. */
class CommandLine {
  command: Command;
  /** The option whose value comes next. */
  awaited: Option | undefined;
  argumentCount = 0;
  readonly connection: Record<string, unknown> = {};

  constructor(program: Command) {
    this.command = program;
  }

  get argument(): Argument | undefined {
    const known = this.command.registeredArguments;
    const last = known.at(-1);
    return known[this.argumentCount] ?? (last?.variadic === true ? last : undefined);
  }

  take(word: string): void {
    const { awaited } = this;
    this.awaited = undefined;
    if (awaited !== undefined) return this.keep(awaited, word);
    if (word.startsWith('-')) {
      const [name, value] = word.split('=', 2);
      const option = this.command.options.find((one) => one.long === name || one.short === name);
      if (option?.required !== true && option?.optional !== true) return;
      if (value === undefined) this.awaited = option;
      else this.keep(option, value);
      return;
    }
    const next = this.command.commands.find((one) => one.name() === word);
    if (next === undefined || this.argumentCount > 0) this.argumentCount += 1;
    else this.command = next;
  }

  private keep(option: Option, value: string): void {
    const name = option.attributeName();
    if (!CONNECTION_OPTIONS.includes(name)) return;
    try {
      this.connection[name] = option.parseArg?.(value, undefined) ?? value;
    } catch {
      // Ignore an invalid value. The command will report it when it runs.
    }
  }
}

async function valuesOf(line: CommandLine, readNames: ReadNames): Promise<Candidate[]> {
  const { command, awaited, argument, argumentCount, connection } = line;
  const choices = awaited === undefined ? argument?.argChoices : awaited.argChoices;
  const kind =
    awaited === undefined ? argumentKind(command, argument) : OPTIONS[awaited.long ?? ''];
  const names = kind === undefined ? [] : await readNames(kind, connection);
  const known = [...(choices ?? []), ...names].map((value) => ({ value }));
  if (awaited !== undefined || argumentCount > 0) return known;
  return [...commandsOf(command), ...known];
}

/**
 * Returns the kind of name to suggest for an argument. In the `topic` subcommands, the argument
 * `name` is an existing topic. The exception is `topic create`, which gets no suggestions.
 */
function argumentKind(command: Command, argument: Argument | undefined): NameKind | undefined {
  const name = argument?.name() ?? '';
  const isTopic = command.parent?.name() === 'topic' && command.name() !== 'create';
  return name === 'name' && isTopic ? 'topics' : ARGUMENTS[name];
}

function commandsOf(command: Command): Candidate[] {
  const visible = command.createHelp().visibleCommands(command);
  return visible.map((one) => ({ value: one.name(), description: one.description() }));
}

function optionsOf(command: Command): Candidate[] {
  const visible = command.createHelp().visibleOptions(command);
  return visible.flatMap(({ long, description }) =>
    long === undefined ? [] : [{ value: long, description }],
  );
}

/** Candidates with other characters would need shell quoting, so they are not offered. */
const PLAIN = /^[\w.@%+,/=-]+$/;

function startingWith(typed: string, candidates: readonly Candidate[]): Candidate[] {
  return candidates.filter(({ value }) => value.startsWith(typed) && PLAIN.test(value));
}
