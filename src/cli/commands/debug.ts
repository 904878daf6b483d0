import type { Command } from 'commander';
import { showBytes } from '../../base/format-units.ts';
import { renderTable } from '../output/table.ts';
import { addReadingOptions, printResult, type ReadingOptions } from '../output-options.ts';

interface BundleOptions extends ReadingOptions {
  readonly output?: string;
  readonly log?: readonly string[];
}

export function registerDebug(program: Command): void {
  const debug = program.command('debug').description('collect diagnostics for a bug report');
  const bundle = debug
    .command('bundle')
    .description(
      'write versions, settings, health, history and metrics into one archive, without secrets and records',
    )
    .option('--output <file>', 'a new file (default: flotilla-debug-TIME.tar.gz)')
    .option('--log <file>', 'add the end of this log file; may be repeated', collect);
  addReadingOptions(bundle).action(async (options: BundleOptions) => {
    const { makeBundle } = await import('../debug/collect-diagnostics-bundle.ts');
    const { path, files } = await makeBundle(options);
    const table = renderTable(
      [
        { head: 'FILE', cell: ({ name }) => name },
        { head: 'SIZE', cell: ({ bytes }) => showBytes(bytes) },
        { head: 'CONTENTS', cell: ({ about, fault }) => (fault ? `missing: ${fault}` : about) },
      ],
      files,
    );
    await printResult(
      options,
      { path, files },
      `${table}\nWrote ${path}. It omits everything that looks like a password, a token, a key or part of a record, but contains the names of topics, groups and hosts. Check it before you send it: tar xzf ${path}`,
    );
  });
}

function collect(path: string, before: readonly string[] = []): readonly string[] {
  return [...before, path];
}
