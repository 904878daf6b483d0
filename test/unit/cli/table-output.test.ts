// Goal: `consume --table` writes the last record of each key, whatever the order in which partitions are read.
import { expect, it } from 'vitest';
import { compileFormat } from '../../../src/cli/consume/output-formats.ts';
import { TableOutput } from '../../../src/cli/consume/table-output.ts';

const bytes = (text: string | null) => (text === null ? null : new TextEncoder().encode(text));

type Record = [partition: number, timestampMs: number, key: string | null, value: string | null];

async function tableOf(records: readonly Record[], recordsMax = Infinity): Promise<string> {
  let text = '';
  const output = new TableOutput({
    recordsMax,
    format: compileFormat('%k=%v %p\\n'),
    write: async (chunk) => void (text += new TextDecoder().decode(chunk)),
  });
  for (const [at, [partition, timestampMs, key, value]] of records.entries()) {
    const record = { offset: at, timestampMs, key: bytes(key), value: bytes(value), headers: [] };
    output.add({ topic: 'settings', partition }, record);
  }
  await output.flush();
  expect(text).toBe('');
  await output.finish();
  return text;
}

it('`consume --table` writes one line for each key that was not deleted, sorted by key', async () => {
  const records: Record[] = [
    [0, 1, 'theme', 'light'],
    [0, 2, null, 'without a key'],
    [0, 2, 'font', 'serif'],
    [0, 3, 'theme', 'dark'],
    [0, 4, 'gone', 'x'],
    [0, 5, 'gone', null],
  ];
  expect(await tableOf(records)).toBe('font=serif 0\ntheme=dark 0\n');
  expect(await tableOf(records, 1)).toBe('font=serif 0\n');
});

it("`consume --table` picks a key's latest record by offset within a partition, and by timestamp across partitions", async () => {
  const records: Record[] = [
    [0, 9, 'theme', 'new'],
    [1, 5, 'theme', 'old'],
    [0, 9, 'gone', null],
    [1, 5, 'gone', 'old'],
    [1, 8, 'clock', 'set back'],
    [1, 3, 'clock', 'right'],
  ];
  expect(await tableOf(records)).toBe('clock=right 1\ntheme=new 0\n');
});
