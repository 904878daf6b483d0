import type { Command } from 'commander';
import { resolve } from 'node:path';
import { countOf } from '../../base/format-units.ts';
import { parseInteger } from '../option-value-parsers.ts';
import { addFormatOption, ALWAYS_JSON } from '../output-options.ts';
import { printNotice, writeOutput } from '../output/stdout.ts';
import type { OutputFormat } from '../output/table.ts';

interface DumpOptions {
  readonly offset?: number;
  readonly deep?: boolean;
  readonly format: OutputFormat;
}

const CHUNK_CHARACTERS = 64 * 1024;

export function registerLog(program: Command): void {
  const log = program.command('log').description("read a broker's files directly from disk");
  const command = log
    .command('dump')
    .description('print every batch, seal and index entry of a partition, and report damage')
    .argument('<path>', 'directory of a partition, or a single file in it')
    .option(
      '--offset <n>',
      'start with the batch that contains this offset',
      parseInteger(0, Number.MAX_SAFE_INTEGER),
    )
    .option('--deep', 'also print the records');
  addFormatOption(command).action(async (path: string, options: DumpOptions) => {
    const faults = await dump(resolve(path), options);
    if (faults === 0) return;
    printNotice(`${countOf(faults, 'fault')} found.`);
    process.exitCode = 1;
  });
  addFormatOption(log.command('export'), ALWAYS_JSON)
    .description(
      'print the records of a topic for "produce --json"; needs no cluster and changes nothing',
    )
    .requiredOption('--data <directory>', 'data directory of a stopped broker')
    .requiredOption('--topic <name>', 'topic to export')
    .action(async ({ data, topic }: { readonly data: string; readonly topic: string }) => {
      const faults = await exportTopic(resolve(data), topic);
      if (faults === 0) return;
      printNotice(`The export is incomplete: ${countOf(faults, 'fault')} found.`);
      process.exitCode = 1;
    });
}

/** Returns the number of faults. */
async function exportTopic(data: string, topic: string): Promise<number> {
  const { LogExport } = await import('../../host/files/log-export.ts');
  const { jsonLineOf } = await import('../../record/json-line.ts');
  const { NodeClock } = await import('../../nodejs/node-clock.ts');
  const { NodeDisk } = await import('../../nodejs/node-disk.ts');
  const { NodeRandom } = await import('../../nodejs/node-random.ts');
  const { installNatives } = await import('../../nodejs/natives.ts');
  installNatives();
  let text = '';
  let faults = 0;
  await new LogExport(data, topic, {
    disk: new NodeDisk(),
    clock: new NodeClock(),
    random: new NodeRandom(),
    write: async (from, records) => {
      for (const record of records) {
        text += `${jsonLineOf(from, record)}\n`;
        if (text.length <= CHUNK_CHARACTERS) continue;
        await writeOutput(text);
        text = '';
      }
    },
    notice: printNotice,
    fault: (line) => {
      faults += 1;
      printNotice(line);
    },
  }).run();
  await writeOutput(text);
  return faults;
}

async function dump(path: string, options: DumpOptions): Promise<number> {
  const { dumpLog } = await import('../../storage/dump/dump-log-files.ts');
  const { NodeDisk } = await import('../../nodejs/node-disk.ts');
  const { installNatives } = await import('../../nodejs/natives.ts');
  installNatives();
  let text = '';
  let writing = Promise.resolve();
  let failure: { readonly error: unknown } | undefined;
  const flush = () => {
    const chunk = text;
    text = '';
    writing = writing
      .then(() => writeOutput(chunk))
      .catch((error: unknown) => {
        failure ??= { error };
      });
  };
  const faults = await dumpLog(new NodeDisk(), path, {
    deep: options.deep === true,
    ...(options.offset === undefined ? {} : { fromOffset: options.offset }),
    emit: (line) => {
      if (failure !== undefined) return;
      text += options.format === 'json' ? `${JSON.stringify(line)}\n` : `${line.text}\n`;
      if (text.length > CHUNK_CHARACTERS) flush();
    },
  });
  flush();
  await writing;
  if (failure !== undefined) throw failure.error;
  return faults;
}
