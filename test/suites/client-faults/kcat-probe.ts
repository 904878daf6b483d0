/**
 * The probe (see probe.ts) for kcat. Its delivery reports do not show the value, so a record is known
 * by its offset. It commits at the end of its input, so each transaction takes a process.
 */
import { spawn } from 'node:child_process';
import { once, setMaxListeners } from 'node:events';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { repeat, serve, type Command, type Report, type Run } from './commands.ts';

/** The default partitioner sends one of these to each partition. */
const KEYS = ['a', 'b', 'g'];
/** kcat reads its input in blocks. */
const PADDING = 'x'.repeat(1024);
/** Starting a process costs much more than a transaction. */
const TRANSACTION_MS = 2000;

const exiting = new AbortController();
setMaxListeners(0, exiting.signal);
process.on('exit', () => exiting.abort());

function kcat({ clientId, brokers, username, password }: Command, report: Report, args: string[]) {
  const settings = [
    ...[`client.id=${clientId}`, 'security.protocol=SASL_PLAINTEXT'],
    ...['sasl.mechanism=SCRAM-SHA-256', `sasl.username=${username}`, `sasl.password=${password}`],
  ].flatMap((setting) => ['-X', setting]);
  // Without -E, kcat exits once it has lost its connection to each broker.
  const child = spawn(process.argv[2]!, ['-E', '-b', brokers.join(','), ...settings, ...args], {
    signal: exiting.signal,
    killSignal: 'SIGKILL',
  });
  child.stdin.on('error', () => undefined);
  createInterface({ input: child.stdout }).on('line', (line) => report('read', line));
  createInterface({ input: child.stderr }).on('line', (line) => {
    const delivered = /delivered to partition (\d+) \(offset (\d+)\)/.exec(line);
    if (delivered) report('acked', delivered[1], delivered[2]);
    else if (line.includes('Delivery failed')) report('failed', line);
    else if (!line.includes('Reached end of topic')) report('log', line);
  });
  return { input: child.stdin, exitCode: once(child, 'close').then(([code]) => code as number) };
}

const linesOf = (value: string): string => KEYS.map((key) => `${key}:${value}\n`).join('');

const produce: Run = async (command, report) => {
  const { input, exitCode } = kcat(command, report, ['-P', '-vv', '-K:', '-t', command.topic]);
  void repeat(async () => input.write(linesOf(PADDING)));
  report('stopped', 'exit code', await exitCode);
};

const consume: Run = async (command, report) => {
  const args = ['-u', '-f', '%p %o\n', '-X', 'auto.offset.reset=earliest'];
  const { exitCode } = kcat(command, report, [...args, '-G', command.clientId, command.topic]);
  report('stopped', 'exit code', await exitCode);
};

/** Without -m, kcat gives up on a commit after five seconds. */
const transact: Run = (command, report) =>
  repeat(async (count) => {
    const args = ['-P', '-K:', '-t', command.topic, '-X', `transactional.id=${command.clientId}`];
    const { input, exitCode } = kcat(command, report, [...args, '-m', '60']);
    await sleep(TRANSACTION_MS);
    input.end(linesOf(String(count)));
    report((await exitCode) === 0 ? 'committed' : 'aborted', count);
  });

serve({ produce, consume, transact });
