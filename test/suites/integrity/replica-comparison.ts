/**
 * Compares the entries in the segment files of a partition's replicas, byte for byte. Each call
 * continues where the last one ended, so that retention may delete what has been compared. Whole
 * files cannot be compared, because each broker groups the entries and rolls its segments itself.
 */
import assert from 'node:assert/strict';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { LogEntry } from '../../../src/model/log-entry.ts';
import { isBefore, isSamePosition, ORIGIN, showPosition } from '../../../src/model/log-position.ts';
import { entryBytes } from '../../../src/storage/segments/encode-segment-write.ts';
import {
  entryIsIntact,
  openRun,
  walkRuns,
} from '../../../src/storage/segments/read-segment-blocks.ts';
import { PARTITION_IDENTITY_BYTES } from '../../../src/storage/segments/segment-block-header.ts';

const IDENTITY_AT = 8;

export class ReplicaComparison {
  comparedBytes = 0;
  private comparedTo = ORIGIN;
  private readonly directories: readonly string[];

  constructor(directories: readonly string[]) {
    this.directories = directories;
  }

  /** Compares the committed entries that all replicas have moved from the journal to their segments. */
  async compareBelow(highWatermark: number): Promise<void> {
    const logs = await this.readAll();
    const committed = logs.map((log) => log.filter(({ end }) => end.nextOffset < highWatermark));
    this.compare(logs, Math.min(...committed.map(({ length }) => length)));
  }

  /** Compares the remaining records, once the brokers have stopped. */
  async compareRest(endOffset: number): Promise<void> {
    const logs = await this.readAll();
    // An election during the shutdown can add a term start to only some of the replicas.
    this.compare(logs, Math.min(...logs.map(({ length }) => length)));
    const ends = logs.map((log) => (log.at(-1)?.end ?? this.comparedTo).nextOffset);
    for (const end of [...ends, this.comparedTo.nextOffset])
      assert.equal(end, endOffset, `${this.directories[0]} ends at the offsets ${ends.join(', ')}`);
  }

  private compare(logs: readonly LogEntry[][], count: number): void {
    for (let at = 0; at < count; at += 1) {
      const first = logs[0]![at]!;
      for (const [replica, log] of logs.entries()) {
        const entry = log[at]!;
        const where = `${this.directories[replica]} at ${showPosition(this.comparedTo)}`;
        assert.ok(isSamePosition(entry.prev, this.comparedTo), `${where} has a gap`);
        assert.ok(entryIsIntact(entry), `${where} has a wrong CRC`);
        assert.equal(
          Buffer.compare(entryBytes(entry), entryBytes(first)),
          0,
          `${where} differs from the first replica`,
        );
      }
      this.comparedTo = first.end;
      this.comparedBytes += entryBytes(first).length;
    }
  }

  private readAll(): Promise<LogEntry[][]> {
    return Promise.all(this.directories.map((directory) => this.read(directory)));
  }

  private async read(directory: string): Promise<LogEntry[]> {
    const { comparedTo } = this;
    const names = (await readdir(directory)).filter((name) => name.endsWith('.log')).toSorted();
    const first = names.findLastIndex((name) => Number.parseInt(name, 10) < comparedTo.nextOffset);
    const entries: LogEntry[] = [];
    for (const name of names.slice(Math.max(first, 0))) {
      const bytes = await readFile(join(directory, name));
      const source = {
        file: { read: async (at: number, length: number) => bytes.subarray(at, at + length) },
        fileBytes: bytes.length,
        identity: bytes.subarray(IDENTITY_AT, IDENTITY_AT + PARTITION_IDENTITY_BYTES),
      };
      const { fault } = await walkRuns(source, 0, (run) => {
        entries.push(...openRun(run).filter(({ end }) => isBefore(comparedTo, end)));
        return true;
      });
      // The broker may be writing to the last segment. If it is corrupt, `compareRest` falls short.
      if (name !== names.at(-1)) assert.equal(fault, undefined, `${directory}/${name} ${fault}`);
    }
    return entries;
  }
}
