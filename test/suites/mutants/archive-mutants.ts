/**
 * Deliberate bugs for mutation testing. Each one breaks a rule of the archive
 * (docs/internals/archive.md).
 */
import type { KnownFault } from '../../support/known-faults.ts';
import type { Mutant, Mutants } from './mutant.ts';

function mutant(
  what: string,
  fault: KnownFault,
  [file, search, replace]: readonly [file: string, search: string, replace: string],
  title: string,
  testFile = 'sim/archive/archive.test.ts',
): Mutant {
  return {
    what,
    faults: [fault],
    edits: [{ file, search, replace }],
    finders: [{ kind: 'tests', file: testFile, title }],
  };
}

export const ARCHIVE_MUTANTS: Mutants = {
  'head-without-condition': mutant(
    'an archive manifest is replaced even if another writer has changed it',
    'late-completion',
    ['features/archive/format/stored-partition.ts', ': { ifMatch: etag };', ': undefined;'],
    'a manifest update that is in progress',
    'unit/features/archive/format/delete-orphaned-objects.test.ts',
  ),
  'sweep-ignores-version': mutant(
    'orphan cleanup deletes an object that a delayed manifest write then references',
    'retention',
    [
      'features/archive/format/delete-orphaned-objects.ts',
      'if (version > head.version)',
      'if (version < 0)',
    ],
    'a manifest update that is in progress',
    'unit/features/archive/format/delete-orphaned-objects.test.ts',
  ),
  'archive-keeps-aborted': mutant(
    'aborted batches are archived as if they had committed',
    'uncommitted-read',
    ['features/archive/log-source.ts', ' || aborted.has(batch)', ''],
    'brings back records',
  ),
  'archive-misses-tombstone': mutant(
    'the archive of a compacted topic is extended although compaction has overtaken it',
    'skipped-record',
    ['features/archive/upload-cycle.ts', 'isCompacted && !part.isIntact', 'false'],
    'drops a key that was deleted during',
  ),
  'upload-races-compaction': mutant(
    'compaction continues while the whole log is uploaded',
    'skipped-record',
    ['features/archive/upload-cycle.ts', 'replica.compaction.isPaused = true;', ''],
    'pauses compaction',
  ),
  'diverged-head-forgotten': mutant(
    'uploads resume when a log with a divergent history grows past the end of the archive manifest',
    'unlike-logs',
    ['features/archive/upload-cycle.ts', 'update.next.hasDiverged = true;', ''],
    'stops for a partition whose archive manifest',
  ),
  'drops-unarchived-segment': mutant(
    'local retention deletes segments that the archive manifest does not cover',
    'retention',
    [
      'features/archive/local-retention.ts',
      'skippedSince, limit, KEEP_NOTHING)',
      'skippedSince, commitIndex, local)',
    ],
    'deletes no local records that have not been archived',
  ),
  'unknown-head-out-of-range': mutant(
    'a new leader that has not loaded the archive manifest reports archived offsets as out of range',
    'skipped-record',
    [
      'features/archive/remote-reader.ts',
      'if (current === undefined) return 0;',
      'if (current === undefined) return Infinity;',
    ],
    'does not delay other topics in the',
  ),
  'restore-newest-offsets': mutant(
    'a restore gives a group offsets whose results are not in the archive',
    'skipped-record',
    [
      'cli/restore/restore-point.ts',
      'if (!incomplete.every((name) => ignored.has(name))) continue;',
      '',
    ],
    'lowers a committed offset to the end',
  ),
  'owner-not-checked': mutant(
    'a broker writes to a bucket that lacks the owner object of its cluster',
    'wrong-bytes',
    [
      'features/archive/bucket-check.ts',
      'if (found !== undefined && areSameBytes(found.bytes, bytes))',
      'if (key !== "")',
    ],
    'stops if its bucket is emptied',
  ),
  'failed-commit-deletes-objects': mutant(
    'the objects of an upload are deleted although the manifest that references them may have been written',
    'retention',
    [
      'features/archive/format/manifest-update.ts',
      'return this.write(() => this.modules.stored.writeHead(head, this.base.etag));',
      'return this.modules.stored.writeHead(head, this.base.etag).catch(async (error) => { for (const { name } of this.entries) if (name.startsWith(`${this.version}-`)) await this.modules.stored.deleteObject(name); throw error; });',
    ],
    'the manifest is stored but the response is lost',
    'unit/features/archive/format/delete-orphaned-objects.test.ts',
  ),
  'objects-deleted-before-head': mutant(
    'dropped objects are deleted before the manifest that no longer references them is stored',
    'retention',
    [
      'features/archive/manifest-cache.ts',
      'const written = await this.write(() => this.store(update));',
      'for (const one of update.base.head.entries) if (one.to <= update.next.start) await this.stored.deleteObject(one.name); const written = await this.write(() => this.store(update));',
    ],
    'injected with seed 32',
    'sim/archive/faults.test.ts',
  ),
  'object-has-old-version': mutant(
    'a new object carries the version of the old manifest, so orphan cleanup can delete it',
    'retention',
    [
      'features/archive/format/manifest-update.ts',
      'builder.finish(newObjectName(this.version,',
      'builder.finish(newObjectName(this.version - 1,',
    ],
    'a manifest update that is in progress',
    'unit/features/archive/format/delete-orphaned-objects.test.ts',
  ),
  'archive-passes-stable-offset': mutant(
    'the archiver uploads the records of an open transaction',
    'aborted-read',
    [
      'features/archive/upload-cycle.ts',
      'const { lastStableOffset: before, highWatermark } = replica;',
      'const { highWatermark: before, highWatermark } = replica;',
    ],
    'no record of an open transaction',
  ),
  'archive-counts-bytes-twice': mutant(
    'retention counts the records that are both in the log and in the archive twice',
    'retention',
    [
      'features/archive/upload-cycle.ts',
      'from.nextOffset >= update.next.end',
      'from.nextOffset >= 0',
    ],
    'deletes archived records according to DeleteRecords, retention',
  ),
  'delete-records-skips-archive': mutant(
    'DeleteRecords leaves the records readable in the archive',
    'deleted-records-return',
    ['cluster/replicas/delete-records.ts', 'await remoteLog?.deleteBefore(committed);', ''],
    'deletes archived records according to DeleteRecords, retention',
  ),
  'deleted-topic-purged-at-once': mutant(
    'the objects of a deleted topic are removed without a grace period',
    'retention',
    [
      'features/archive/deleted-topic-cleanup.ts',
      '!(await deleteDelay.hasPassedSince(sinceMs))',
      'ageOf(sinceMs) < 0',
    ],
    'can restore a deleted topic until the',
  ),
  'unknown-prefix-deleted': mutant(
    'the controller deletes the objects under a key prefix just because no topic has that id',
    'retention',
    [
      'features/archive/deleted-topic-cleanup.ts',
      'const { image, admin } = context;',
      `const { image, admin, store, clusterId } = context;
      for (let keys = await store.list(clusterId + '/'); keys.length > 0; keys = await store.list(clusterId + '/', keys.at(-1))) for (const key of keys) {
        const id = key.split('/')[1];
        const isKnown = image().topicById(id) ?? deletedTopicOf(image(), id);
        if (id.length === 22 && !isKnown) await store.delete(key);
      }`,
    ],
    'can restore a deleted topic until the',
  ),
  'archive-counts-skipped-time': mutant(
    'retention deletes archived records early after the wall clock jumps ahead',
    'retention',
    [
      'features/archive/upload-cycle.ts',
      'clusterTime.ageOf(newestMs) > retentionMs',
      'context.clock.now() - newestMs > retentionMs',
    ],
    'keeps its archived records if the wall clock jumps ahead',
  ),
  'deleted-prefix-looks-new': mutant(
    'a partition whose objects were all deleted looks as if it had expired',
    'lost-file',
    ['features/archive/upload-cycle.ts', 'await head.ensureMarker();', ''],
    'returns KAFKA_STORAGE_ERROR for reads if its manifest',
  ),
  'block-checksum-skipped': mutant(
    'a corrupt block of the archive is served',
    'wrong-bytes',
    ['features/archive/format/object-format.ts', 'crc32c(bytes) !== block.crc', 'block.crc < 0'],
    'an archived object is',
  ),
  'store-conditions-not-tested': mutant(
    'a store that ignores conditional writes is used',
    'late-completion',
    [
      'features/archive/format/store-check.ts',
      'if ((await store.put(key, [bytes], condition)) === undefined) continue;',
      "if (key !== '') continue;",
    ],
    'archives nothing in an object store that ignores conditional',
  ),
  'download-ends-poll': mutant(
    'a pending download ends a fetch of several partitions, so that the client spins',
    'stuck-consumer',
    [
      'cluster/replicas/multi-partition-reads.ts',
      'result.batches.length > 0 || !isDownloading(replica!, read.offset)',
      'true',
    ],
    'does not delay other topics in the',
  ),
  'unread-block-evicted': mutant(
    'the cache evicts a block before its reader has read it',
    'stuck-consumer',
    [
      'features/archive/format/download-cache.ts',
      'entry.pinnedUntilMs = clock.monotonic() + PINNED_MS;',
      'entry.pinnedUntilMs = 0;',
    ],
    '100 slow readers',
    'unit/features/archive/format/download-cache.test.ts',
  ),
  'queue-skips-archived-jobs': mutant(
    'a share group starts at the local log start instead of at the start of the archive',
    'lost-job',
    [
      'features/share/share-partition.ts',
      'delivery.beginAt(readableStart(this.replica));\n    if (this.reader',
      'delivery.beginAt(this.replica.log.logStartOffset);\n    if (this.reader',
    ],
    'by timestamp and by a share group',
  ),
  'import-keeps-producer-ids': mutant(
    'restored batches keep producer ids that the new cluster assigns again',
    'written-twice',
    [
      'cluster/replicas/import-batches.ts',
      'producerIdAt(bytes) !== NONE',
      'producerIdAt(bytes) < NONE',
    ],
    'imports only valid batches',
  ),
  'import-ignores-end-offset': mutant(
    'an import is appended wherever the log ends',
    'written-twice',
    ['cluster/replicas/import-batches.ts', '  requireEndOffset(replica, request.ifEndOffset);', ''],
    'imports only valid batches',
  ),
  'restore-admits-producers': mutant(
    'a producer writes to a topic whose restore is incomplete',
    'skipped-record',
    ['broker/local-replicas.ts', '      rejectWhileRestoring(image, topicId);', ''],
    'resumes after an interruption',
  ),
  'import-not-throttled': mutant(
    'a restore fills the disks with the history of a tiered topic',
    'full-disk',
    ['broker/broker.ts', 'archive()?.throttleImport(replica);', ''],
    'makes the restore pause while its uploads fail',
  ),
};
