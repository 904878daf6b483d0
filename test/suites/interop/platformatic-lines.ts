/**
 * Runs the @platformatic/kafka client in a separate process, because some of its releases need a
 * newer Node version than the tests use.
 */
import { createInterface } from 'node:readline';
import { Unsupported, type Operation } from './client.ts';
import { platformaticClient } from './platformatic.ts';
import { said } from './results.ts';

const [brokers = '', library = '', version = ''] = process.argv.slice(2);
const client = await platformaticClient(brokers.split(','), { library, version });

async function answer(op: string, args: unknown): Promise<unknown> {
  const { writes, reads } = client;
  if (op === 'hello') return { version: `${version}, Node ${process.version}`, writes, reads };
  return await client.call(op as Operation, args as never);
}

for await (const line of createInterface({ input: process.stdin })) {
  const { id, op, args } = JSON.parse(line) as { id: number; op: string; args: unknown };
  const answered = await answer(op, args).then(
    (result) => ({ id, result: result ?? null }),
    (error: unknown) =>
      error instanceof Unsupported
        ? { id, unsupported: error.message }
        : { id, error: said(error) },
  );
  console.log(JSON.stringify(answered));
}
await client.close();
