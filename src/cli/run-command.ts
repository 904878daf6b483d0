/** Runs the command that `process.argv` names, and exits. */
import { endBySignal } from '../nodejs/exit-by-signal.ts';
import { Interrupted } from './shutdown-signals.ts';
import { buildProgram, helpCommandFor } from './command-registry.ts';
import { renderError } from './output/render-error.ts';
import { isOutputPending, OutputClosed, printLines } from './output/stdout.ts';

async function main(): Promise<number> {
  const words = process.argv.slice(2);
  const program = await buildProgram(words[0], words[1]);
  try {
    await program.parseAsync(process.argv);
    return Number(process.exitCode ?? 0);
  } catch (error) {
    if (error instanceof OutputClosed) return 0;
    if (error instanceof Interrupted) return 130;
    const { text, exitCode } = renderError(error, {
      isDebug: process.env['FLOTILLA_DEBUG'] === '1',
      helpCommand: helpCommandFor(program, words),
    });
    if (text !== '') printLines(text);
    return exitCode;
  }
}

// Ignore a closed stderr, as in `2>&1 | head`.
process.stderr.on('error', () => undefined);

const exitCode = await main();
// Exit explicitly, so that a client's pending timers or a blocked write cannot keep the process
// alive.
if (isOutputPending()) endBySignal();
else process.exit(exitCode);
