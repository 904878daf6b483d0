/**
 * One randomized test of the archive. It writes to a plain topic, a tiered topic and a compacted
 * topic, while leaders change and object store requests fail or are delayed.
 *
 * At all times, every object that a partition's manifest lists must exist, and every earlier state of
 * the archive must be readable until the delete delay has passed. At the end, the archive must match
 * the committed log, a restore must reproduce that log, and nothing that was dropped can remain.
 */
import assert from 'node:assert/strict';
import { isDeepStrictEqual } from 'node:util';
import type { StoredPartition } from '../../src/features/archive/format/stored-partition.ts';
import {
  decodeHead,
  decodePage,
  type HeadEntry,
} from '../../src/features/archive/format/partition-manifest.ts';
import { BrokerError } from '../../src/model/errors.ts';
import { nodeId } from '../../src/model/ids.ts';
import { hostOf } from '../../src/sim/sim-cluster.ts';
import type { SimRandom } from '../../src/sim/sim-random.ts';
import {
  archivedRows,
  COMPACTED,
  SMALL_SEGMENTS,
  tableOf,
  TIERED,
  withArchive,
  type ArchiveWorld,
  type Row,
} from './archive-world.ts';
import type { Fault, MemoryBucket } from './memory-bucket.ts';
import { ScriptedProducer } from './transaction-world.ts';

const TOPICS = {
  plain: { ...SMALL_SEGMENTS, 'retention.bytes': '4000' },
  tiered: TIERED,
  table: COMPACTED,
};
const NAMES = Object.keys(TOPICS);
const FAULTS: readonly Fault[] = ['fail', 'lose-response', 'late', 'slow'];
const FAULTY_MS = 9000;
const DELAY_MS = 8000;
const LATE_MS_MAX = 4000;

export function runArchiveScenario(seed: number): Promise<void> {
  return withArchive(
    { seed, brokers: 3, settings: { 'remote.delete.delay.ms': DELAY_MS } },
    async (world) => {
      const { bucket, simulation } = world;
      const random = simulation.random('scenario');
      const violations = watchHeads(bucket);
      for (const [name, configs] of Object.entries(TOPICS)) await world.create(name, configs);
      const partitions = await Promise.all(NAMES.map((name) => world.stored(name)));
      const rate = random.integer(5, 35) / 100;
      bucket.faultOf = () => (random.chance(rate) ? FAULTS[random.integer(0, 3)] : undefined);
      const untilMs = simulation.now + FAULTY_MS;
      const isOver = (): boolean => simulation.now >= untilMs;
      const [{ acked, deletedBefore }] = await Promise.all([
        writeRecords(world, random, isOver),
        disturb(world, random, isOver),
        ...partitions.map((stored) => checkHistory(world, stored, isOver)),
      ]);
      bucket.faultOf = () => undefined;
      // Starting the producer again aborts its last transaction.
      await world.use((broker) => ScriptedProducer.start(broker, 'writer'));
      await world.caughtUp(...NAMES);
      await world.sleep(1500);
      await world.until(
        'no object is left over',
        () => violations.length > 0 || orphansIn(bucket).length === 0,
      );
      assert.deepEqual(violations, []);

      await world.until(
        'the archive has followed retention',
        async () => (await world.head('plain')).start >= world.localStart('plain'),
      );
      const [plain, archivedPlain] = [await world.read('plain'), await world.archived('plain')];
      // The archive's start offset can be higher than the current leader's log start offset. Each
      // replica applies retention independently, so a previous leader might have deleted more
      // records.
      // It can also be lower, while another replica still has the records.
      const { start } = await world.head('plain');
      const earliest = await world.offset('plain', 'earliest');
      assert.deepEqual(
        archivedPlain.filter(([offset]) => offset >= earliest),
        plain.filter(([offset]) => offset >= start),
      );
      assert.deepEqual(tableOf(await world.archived('table')), tableOf(await world.read('table')));
      const tiered = await world.read('tiered');
      const tieredStart = (await world.head('tiered')).start;
      assert.deepEqual(
        await world.archived('tiered'),
        tiered.filter(([offset]) => offset >= tieredStart),
      );
      const values = new Map(tiered.map(([offset, , value]) => [offset, value]));
      for (const [offset, value] of acked) {
        if (offset >= deletedBefore.requested)
          assert.equal(values.get(offset), value, `offset ${offset}`);
      }
      assert.ok(
        (tiered[0]?.[0] ?? Infinity) >= deletedBefore.confirmed,
        'deleted records are readable',
      );
      assert.ok(
        !tiered.some(([, , value]) => value!.startsWith('abort')),
        'aborted records are readable',
      );

      const copied = NAMES[seed % NAMES.length]!;
      const configs = { 'cleanup.policy': 'delete', 'retention.bytes': '-1' };
      const expected = await world.archived(copied);
      await world.restore({ topic: copied, as: 'copy', configs });
      // For the compacted topic (`table`), compare only the latest value of each key, because its
      // archived records might be replaced during the restore.
      const contentOf = (rows: typeof expected) => (copied === 'table' ? tableOf(rows) : rows);
      assert.deepEqual(contentOf(await world.read('copy')), contentOf(expected));
      assert.deepEqual(violations, []);
    },
  );
}

/** Records what the archive has, and reads it again just before the delay ends. */
async function checkHistory(
  world: ArchiveWorld,
  stored: StoredPartition,
  isOver: () => boolean,
): Promise<void> {
  const check = async (): Promise<void> => {
    // The brokers' clocks are not exact, and a delayed head write drops records after its copy's time.
    const atMs = world.nowMs - LATE_MS_MAX;
    const rows: readonly Row[] = await archivedRows(stored);
    await world.sleep(DELAY_MS - LATE_MS_MAX - 500);
    const since = (await stored.listRetained()).filter(({ timeMs }) => timeMs >= atMs);
    const states = await Promise.all(
      [...since.map(({ timeMs }) => timeMs), Infinity].map((ms) => archivedRows(stored, ms)),
    );
    const isKept = states.some((state) => {
      const byOffset = new Map(state.map((row) => [row[0], row]));
      return rows.every((row) => isDeepStrictEqual(row, byOffset.get(row[0])));
    });
    assert.ok(isKept, `the state of ${atMs + LATE_MS_MAX} is not restorable`);
  };
  const checks: Promise<void>[] = [];
  for (; !isOver(); await world.sleep(700)) checks.push(check());
  await Promise.all(checks);
}

async function writeRecords(world: ArchiveWorld, random: SimRandom, isOver: () => boolean) {
  const acked = new Map<number, string>();
  const deletedBefore = { requested: 0, confirmed: 0 };
  const tiered = { topic: 'tiered', partition: 0 };
  const transact = async (value: string): Promise<void> => {
    const outcome = random.chance(0.5) ? 'commit' : 'abort';
    const producer = await ScriptedProducer.start(world.broker, 'writer');
    const { baseOffset } = await producer.send(tiered, `${outcome} ${value}`);
    await world.sleep(random.integer(0, 400));
    await producer.end(outcome);
    if (outcome === 'commit') acked.set(baseOffset, `${outcome} ${value}`);
  };
  const step = async (value: string): Promise<void> => {
    const choice = random.integer(0, 99);
    const key = `k${random.integer(0, 12)}`;
    if (choice < 35) acked.set(await world.write('tiered', null, value), value);
    else if (choice < 55) await world.write('plain', null, value);
    else if (choice < 92) await world.write('table', key, random.chance(0.3) ? null : value);
    else if (choice < 99) await transact(value);
    else {
      const beforeOffset = random.integer(0, Math.max(0, ...acked.keys()));
      deletedBefore.requested = Math.max(deletedBefore.requested, beforeOffset);
      await world.broker.deleteRecords({ ...tiered, beforeOffset });
      deletedBefore.confirmed = Math.max(deletedBefore.confirmed, beforeOffset);
    }
  };
  for (let n = 0; !isOver(); n += 1) {
    const stepped = step(`${n}`.padEnd(200, '.')).catch((error: unknown) => {
      if (!(error instanceof BrokerError)) throw error;
    });
    // Limit the wait, because a request never completes if its broker is killed.
    await Promise.race([stepped, world.sleep(600)]);
    await world.sleep(25);
  }
  return { acked, deletedBefore };
}

async function disturb(
  world: ArchiveWorld,
  random: SimRandom,
  isOver: () => boolean,
): Promise<void> {
  const { cluster, simulation } = world;
  while (!isOver()) {
    await world.sleep(random.integer(300, 1200));
    const [id, choice] = [random.integer(1, 3), random.integer(0, 3)];
    if (choice === 0) {
      cluster.kill(id, random.chance(0.5) ? 'power' : 'process');
      await world.sleep(random.integer(100, 1200));
      await cluster.startBroker(id);
    } else if (choice === 1) {
      // Cut the broker off from the other brokers, but not from the object store. It can then keep
      // uploading after it has been deposed as leader.
      for (const other of cluster.ids)
        if (other !== id) simulation.network.partition(hostOf(id), hostOf(other));
      await world.sleep(random.integer(500, 1800));
      simulation.network.heal();
    } else {
      const tp = { topic: NAMES[random.integer(0, 2)]!, partition: 0 };
      world.broker.transferLeadership(tp, nodeId(id)).catch(() => undefined);
    }
  }
}

/**
 * Returns the keys of all objects that a partition's archive manifest (head) references, either
 * directly or through nested manifest pages.
 */
function namedBy(bucket: MemoryBucket, headKey: string): string[] {
  const namesOf = (entry: HeadEntry): string[] => {
    const key = headKey.replace(/head$/, entry.name);
    const page = entry.kind === 'page' ? bucket.objects.get(key) : undefined;
    return [key, ...(page === undefined ? [] : decodePage(page.bytes).flatMap(namesOf))];
  };
  const head = bucket.objects.get(headKey);
  return head === undefined ? [] : decodeHead(head.bytes).entries.flatMap(namesOf);
}

function watchHeads(bucket: MemoryBucket): readonly string[] {
  const violations: string[] = [];
  const latest = new Map<string, { version: number; end: number; named: readonly string[] }>();
  bucket.changed = (key) => {
    const headKey = key.replace(/[^/]*$/, 'head');
    if (key === headKey) {
      const { version, end, hasDiverged } = decodeHead(bucket.objects.get(key)!.bytes);
      const before = latest.get(key) ?? { version: 0, end: 0 };
      if (version !== before.version + 1 || end < before.end) violations.push(`${key} went back`);
      if (hasDiverged) violations.push(`${key} is marked as diverged`);
      latest.set(key, { version, end, named: namedBy(bucket, key) });
    }
    const missing = latest.get(headKey)?.named.find((one) => !bucket.objects.has(one));
    if (missing !== undefined) violations.push(`${missing} is referenced but missing`);
  };
  return violations;
}

/** The objects that no current head names, and the retained heads. */
export function orphansIn(bucket: MemoryBucket): string[] {
  const keys = bucket.keys().filter((key) => key.split('/').length >= 4);
  const heads = keys.filter((key) => key.endsWith('/head'));
  const named = new Set([...heads, ...heads.flatMap((key) => namedBy(bucket, key))]);
  return keys.filter((key) => !named.has(key));
}
