import { Argument, Option, type Command } from 'commander';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { parseInteger, parsePort, parseTopicPartition } from '../option-value-parsers.ts';
import { orAborted } from '../../platform/timers.ts';
import { interruption, Interrupted } from '../shutdown-signals.ts';
import { addFormatOption, printResult, type FormatOption } from '../output-options.ts';
import { printNotice } from '../output/stdout.ts';

interface OpenOptions extends FormatOption {
  readonly partition?: TopicPartition;
  readonly at?: number;
  readonly port?: number;
}

/** `npm run sim` accepts seeds of up to nine digits. */
const SEED_MAX = 999_999_999;
/** No simulated run is longer than 15 minutes. */
const SECONDS_MAX = 900;

export function registerSim(program: Command): void {
  const sim = program.command('sim').description('replay simulated runs of a cluster');
  const open = sim
    .command('open')
    .description('replay the Raft group of a partition from a simulated run in the browser')
    .addArgument(
      new Argument('<seed>', 'the seed that determines the run').argParser(
        parseInteger(1, SEED_MAX),
      ),
    )
    .addOption(
      new Option(
        '--partition <topic/partition>',
        'default: the partition that failed, or the busiest one',
      ).argParser(parseTopicPartition),
    )
    .addOption(
      new Option('--at <seconds>', 'show everything around this time in the run').argParser(
        parseInteger(0, SECONDS_MAX),
      ),
    )
    .addOption(new Option('--port <port>', 'default: any free port').argParser(parsePort));
  addFormatOption(open).action(openSeed);
}

/** Loads the simulator and the server lazily, because no other command needs them. */
async function openSeed(seed: number, { partition, at, port, format }: OpenOptions): Promise<void> {
  const signal = interruption();
  const [{ recordSeed }, { serveRecording }] = await Promise.all([
    import('../sim/record-seed.ts'),
    import('../sim/serve-recording.ts'),
  ]);
  printNotice(`Running seed ${seed}, which takes a few seconds.`);
  const name = partition && showTopicPartition(partition);
  const recording = await orAborted(recordSeed({ seed, partition: name, atSeconds: at }), signal);
  if (recording === undefined) throw new Interrupted('interrupted');
  const server = await serveRecording(recording, port);
  await printResult(
    { format },
    { seed, partition: recording.name, url: server.url },
    `${recording.name} of seed ${seed}: ${server.url}\nPress Ctrl-C to stop.`,
  );
  await orAborted(new Promise(() => undefined), signal);
  await server.close();
}
