import { Command } from 'commander';
import { readFileSync } from 'node:fs';
import { withCommandName } from './output/command-name.ts';

/** May leave out the subcommands other than `subcommand`. */
type Register = (program: Command, subcommand?: string) => void | Promise<void>;

/**
 * The CLI commands, grouped and ordered as in the `--help` output. Each command is loaded lazily,
 * so that starting a broker does not load client code.
 */
const COMMAND_GROUPS: Readonly<Record<string, Readonly<Record<string, () => Promise<Register>>>>> =
  {
    Commands: {
      dev: async () => (await import('./commands/dev.ts')).registerDev,
      produce: async () => (await import('./commands/produce.ts')).registerProduce,
      consume: async () => (await import('./commands/consume.ts')).registerConsume,
      bench: async () => (await import('./bench/register-bench-command.ts')).registerBench,
      completion: async () => (await import('./commands/completion.ts')).registerCompletion,
      complete: async () => {
        const { registerComplete } = await import('./commands/completion.ts');
        return (program) => registerComplete(program, buildProgram);
      },
    },
    'Topic and group commands': {
      topic: async () => (await import('./commands/topic.ts')).registerTopic,
      group: async () => (await import('./commands/group.ts')).registerGroup,
      leaders: async () => (await import('./commands/leaders.ts')).registerLeaders,
      txn: async () => (await import('./commands/txn.ts')).registerTxn,
      scheduled: async () => (await import('./commands/scheduled.ts')).registerScheduled,
    },
    'Cluster commands': {
      cluster: async () => (await import('./commands/cluster.ts')).registerCluster,
      broker: async () => (await import('./commands/broker.ts')).registerBroker,
      partition: async () => (await import('./commands/partition.ts')).registerPartition,
      quota: async () => (await import('./commands/quota.ts')).registerQuota,
      generate: async () => (await import('./commands/generate.ts')).registerGenerate,
    },
    'Security commands': {
      user: async () => (await import('./commands/user.ts')).registerUser,
      acl: async () => (await import('./commands/acl.ts')).registerAcl,
      cert: async () => (await import('./commands/cert.ts')).registerCert,
    },
    'Backup commands': {
      archive: async () => (await import('./commands/archive.ts')).registerArchive,
      restore: async () => (await import('./commands/restore.ts')).registerRestore,
    },
    'Debugging commands': {
      doctor: async () => (await import('./commands/doctor.ts')).registerDoctor,
      raft: async () => (await import('./commands/raft.ts')).registerRaft,
      log: async () => (await import('./commands/log.ts')).registerLog,
      debug: async () => (await import('./commands/debug.ts')).registerDebug,
      sim: async () => (await import('./commands/sim.ts')).registerSim,
    },
  };

/** Getting-started text for new users. */
const FIRST_STEPS = `
To get started, run this in one terminal:
    npx flotilla dev

Then run this in another terminal, in the same directory:
    echo hello | npx flotilla produce demo
    npx flotilla consume demo --from-beginning

If something is wrong: npx flotilla doctor`;

/**
 * Builds the program with only the command named by the first argument, or with all commands if it
 * names none. Commander throws CommanderError instead of printing and exiting, so that
 * render-error.ts handles all errors.
 */
export async function buildProgram(first?: string, second?: string): Promise<Command> {
  const program = new Command('flotilla')
    .description('A Kafka-style replicated log: every partition is a Raft group.')
    .version(readVersion(), '-V, --version')
    .enablePositionalOptions()
    .showSuggestionAfterError()
    .addHelpText('after', () => withCommandName(FIRST_STEPS))
    .exitOverride()
    .configureOutput({ outputError: () => undefined });
  if (first === '-V' || first === '--version') return program;
  const groups = Object.entries(COMMAND_GROUPS);
  const named = groups.find(([, commands]) => Object.hasOwn(commands, first ?? ''));
  if (named !== undefined) {
    const register = await named[1][first!]!();
    await register(program, second);
    return program;
  }
  for (const [heading, commands] of groups) {
    program.commandsGroup(`${heading}:`);
    for (const load of Object.values(commands)) {
      const register = await load();
      await register(program);
    }
  }
  program.helpCommand('help [command]', 'show help for a command');
  return program;
}

/**
 * Returns the help command to suggest for the CLI arguments in `words`. For example, if the user
 * ran `doctor`, the result is `npx flotilla doctor --help`.
 */
export function helpCommandFor(program: Command, words: readonly string[]): string {
  const path = ['npx flotilla'];
  let command = program;
  for (const word of words) {
    const next = command.commands.find((one) => one.name() === word);
    if (next === undefined) break;
    command = next;
    path.push(word);
  }
  return [...path, '--help'].join(' ');
}

function readVersion(): string {
  const file = new URL('../../package.json', import.meta.url);
  return (JSON.parse(readFileSync(file, 'utf8')) as { version: string }).version;
}
