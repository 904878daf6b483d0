import { Command } from 'commander';
import { readFileSync } from 'node:fs';

type Register = (program: Command) => void;

/**
 * Listed in help order. Each command is loaded lazily, so that a broker starts without loading
 * client code.
 */
const COMMANDS: Readonly<Record<string, () => Promise<Register>>> = {
  dev: async () => (await import('./commands/dev.ts')).registerDev,
  produce: async () => (await import('./commands/produce.ts')).registerProduce,
  consume: async () => (await import('./commands/consume.ts')).registerConsume,
  leaders: async () => (await import('./commands/leaders.ts')).registerLeaders,
  topic: async () => (await import('./commands/topic.ts')).registerTopic,
  group: async () => (await import('./commands/group.ts')).registerGroup,
  txn: async () => (await import('./commands/txn.ts')).registerTxn,
  scheduled: async () => (await import('./commands/scheduled.ts')).registerScheduled,
  parked: async () => (await import('./commands/parked.ts')).registerParked,
  quota: async () => (await import('./commands/quota.ts')).registerQuota,
  acl: async () => (await import('./commands/acl.ts')).registerAcl,
  user: async () => (await import('./commands/user.ts')).registerUser,
  raft: async () => (await import('./commands/raft.ts')).registerRaft,
  partition: async () => (await import('./commands/partition.ts')).registerPartition,
  cluster: async () => (await import('./commands/cluster.ts')).registerCluster,
  doctor: async () => (await import('./commands/doctor.ts')).registerDoctor,
  broker: async () => (await import('./commands/broker.ts')).registerBroker,
  debug: async () => (await import('./commands/debug.ts')).registerDebug,
  generate: async () => (await import('./commands/generate.ts')).registerGenerate,
  cert: async () => (await import('./commands/cert.ts')).registerCert,
  log: async () => (await import('./commands/log.ts')).registerLog,
  sim: async () => (await import('./commands/sim.ts')).registerSim,
  bench: async () => (await import('./bench/command.ts')).registerBench,
  completion: async () => (await import('./commands/completion.ts')).registerCompletion,
  complete: async () => {
    const { registerComplete } = await import('./commands/completion.ts');
    return (program) => registerComplete(program, buildProgram);
  },
};

/** Getting-started text for new users. */
const FIRST_STEPS = `
To begin, run this in one terminal:
    npx flotilla dev

and in the same directory in another one:
    echo hello | npx flotilla produce demo
    npx flotilla consume demo -o start

If something is wrong: npx flotilla doctor`;

/**
 * Builds the program with only the command named by the first argument, or with all commands if it
 * names none. Commander throws CommanderError instead of printing and exiting, so that
 * render-error.ts handles all errors.
 */
export async function buildProgram(first?: string): Promise<Command> {
  const program = new Command('flotilla')
    .description('A Kafka-style replicated log: every partition is a Raft group.')
    .version(readVersion(), '-V, --version')
    .enablePositionalOptions()
    .showSuggestionAfterError()
    .addHelpText('after', FIRST_STEPS)
    .exitOverride()
    .configureOutput({ outputError: () => undefined });
  const isCommand = first !== undefined && Object.hasOwn(COMMANDS, first);
  const wanted = isCommand ? [COMMANDS[first]!] : Object.values(COMMANDS);
  for (const load of wanted) (await load())(program);
  return program;
}

/** Returns the `--help` command line for the subcommand that `words` start with. */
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
