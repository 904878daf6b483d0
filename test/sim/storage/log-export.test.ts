// Goal: `log export` returns what a consumer would have read, and never changes the directory.
// Method: a simulated broker is killed, and its disk is exported.
import { expect, test } from 'vitest';
import { LogExport } from '../../../src/host/files/log-export.ts';
import { DATA_DIRECTORY, hostOf } from '../../../src/sim/sim-cluster.ts';
import { readWholeFile } from '../../../src/storage/disk/checksummed-binary-file.ts';
import { LOG_START } from '../../../src/storage/log-files.ts';
import { A, B, onStage, type Stage } from '../../support/transaction-stage.ts';

const DIRECTORY = `${DATA_DIRECTORY}/orders-0`;
const NO_JOURNAL = { 'journal.bytes': 0 };

async function exported({ simulation }: Stage, topic = 'orders') {
  const disk = simulation.disk(hostOf(1));
  const operations = new Set<string>();
  const unlisten = disk.onOperation(({ operation }) => operations.add(operation));
  const before = disk.describe();
  const result = { values: [] as string[], notices: [] as string[], faults: [] as string[] };
  await new LogExport(DATA_DIRECTORY, topic, {
    disk,
    clock: simulation.clock('export'),
    random: simulation.random('export'),
    write: async (_from, records) => {
      for (const { value } of records)
        result.values.push(new TextDecoder().decode(value ?? undefined));
    },
    notice: (text) => result.notices.push(text),
    fault: (text) => result.faults.push(text),
  }).run();
  unlisten();
  expect(disk.describe()).toEqual(before);
  expect([...operations].filter((one) => !/^(list|open|size|read|close)$/.test(one))).toEqual([]);
  return result;
}

/** Returns the path and position of the text in a file of the directory. */
async function find({ simulation }: Stage, directory: string, text: string) {
  const disk = simulation.disk(hostOf(1));
  for (const { name } of await disk.list(directory)) {
    const path = `${directory}/${name}`;
    const at = Buffer.from((await readWholeFile(disk, path))!).indexOf(text);
    if (at !== -1) return { path, at };
  }
  return undefined;
}

async function damage(stage: Stage, directory: string, text: string): Promise<void> {
  const { path, at } = (await find(stage, directory, text))!;
  const file = await stage.simulation.disk(hostOf(1)).open(path, 'write');
  await file.write(at, [new Uint8Array([0xff])]);
  await file.sync();
  await file.close();
}

test.each(['process', 'power'] as const)(
  'records that are only in the journal are exported after a %s failure',
  (kind) =>
    onStage({ brokers: 1 }, async (stage) => {
      await stage.plain(A, 'settled');
      await stage.pause(30_000);
      await Promise.all([stage.plain(A, 'journaled'), stage.plain(B, 'other')]);
      stage.cluster.kill(1, kind);
      expect(await find(stage, DIRECTORY, 'journaled')).toBeUndefined();
      expect(await exported(stage)).toMatchObject({
        values: ['settled', 'journaled', 'other'],
        faults: [],
      });
    }),
);

test('markers, aborted transactions and open transactions are left out', () =>
  onStage({ brokers: 1 }, async (stage) => {
    const [pay, slow] = [await stage.producer('pay'), await stage.producer('slow')];
    await slow.send(A, 'open');
    for (const [value, outcome] of [
      ['aborted', 'abort'],
      ['committed', 'commit'],
      ['aborted again', 'abort'],
    ] as const) {
      await stage.insist(() => pay.send(A, value));
      await stage.plain(A, `plain ${outcome}`);
      await pay.end(outcome);
      await stage.pause(200);
    }
    stage.cluster.kill(1);
    const { values, notices } = await exported(stage);
    expect(values).toEqual(['plain abort', 'committed', 'plain commit', 'plain abort']);
    expect(notices[0]).toContain('1 transaction of unknown outcome');
  }));

test('deleted records are left out', () =>
  onStage({ brokers: 1 }, async (stage) => {
    for (const value of ['deleted', 'kept']) await stage.plain(A, value);
    await stage.broker.deleteRecords({ ...A, beforeOffset: 1 });
    await stage.cluster.stopBroker(1);
    expect((await exported(stage)).values).toEqual(['kept']);
  }));

test('a damaged batch is reported, and the records around it are exported', () =>
  onStage({ brokers: 1, settings: NO_JOURNAL }, async (stage) => {
    for (const value of ['before', 'damaged', 'after']) await stage.plain(A, value);
    await stage.cluster.stopBroker(1);
    await damage(stage, DIRECTORY, 'damaged');
    expect(await exported(stage)).toMatchObject({
      values: ['before', 'after'],
      faults: [expect.stringContaining('offsets 1 to 1')],
    });
  }));

test('a transaction whose abort marker is damaged is not exported with the next commit', () =>
  onStage({ brokers: 1, settings: NO_JOURNAL }, async (stage) => {
    const pay = await stage.producer('pay');
    await pay.send(A, 'aborted');
    await pay.end('abort');
    await stage.insist(() => pay.send(A, 'committed'));
    await pay.end('commit');
    await stage.pause(200);
    await stage.cluster.stopBroker(1);
    // Only markers have a header with this name.
    await damage(stage, DIRECTORY, 'number');
    expect((await exported(stage)).values).toEqual(['committed']);
  }));

test('a log that cannot be opened is reported, and the other partitions are exported', () =>
  onStage({ brokers: 1 }, async (stage) => {
    await Promise.all([stage.plain(A, 'lost'), stage.plain(B, 'other')]);
    await stage.cluster.stopBroker(1);
    await stage.simulation.disk(hostOf(1)).remove(`${DIRECTORY}/${LOG_START}`);
    expect(await exported(stage)).toMatchObject({
      values: ['other'],
      faults: [expect.stringContaining('orders/0 is left out')],
    });
  }));

test('a damaged journal is reported, and the older records are exported', () =>
  onStage({ brokers: 1 }, async (stage) => {
    await stage.plain(A, 'settled');
    await stage.pause(30_000);
    for (const value of ['damaged', 'later']) {
      await Promise.all([stage.plain(A, value), stage.plain(B, value)]);
    }
    stage.cluster.kill(1);
    await damage(stage, `${DATA_DIRECTORY}/journal`, 'damaged');
    expect(await exported(stage)).toMatchObject({
      values: ['settled'],
      faults: [expect.stringContaining('journal')],
    });
  }));

test('a topic without a replica in the directory is an error', () =>
  onStage({ brokers: 1 }, async (stage) => {
    await stage.cluster.stopBroker(1);
    await expect(exported(stage, 'order')).rejects.toThrow('no replica of topic order;');
  }));
