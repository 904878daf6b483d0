// Goal: a broker keeps a deleted partition's Raft term and vote on disk until the deletion is
// durable in its metadata. Until then, a restart could replay the old metadata and recreate the
// partition.
// Method: a simulated broker with a metadata replica. After each disk operation, the test checks
// what would survive a power failure.
import { expect, test } from 'vitest';
import { ReplicaReconciler } from '../../../../src/cluster/replicas/replica-reconciler.ts';
import {
  METADATA_PARTITION,
  MetadataPartition,
} from '../../../../src/cluster/metadata/metadata-partition.ts';
import type { PartitionSpec } from '../../../../src/host/multi-raft-host.ts';
import { MetadataImage } from '../../../../src/metadata/metadata-image.ts';
import { nodeId, term } from '../../../../src/model/ids.ts';
import { ORIGIN, position } from '../../../../src/model/log-position.ts';
import {
  partitionKey,
  METADATA_TOPIC,
  type PartitionKey,
} from '../../../../src/model/topic-partition.ts';
import { decodeHardStateFile } from '../../../../src/storage/hard-state-file.ts';
import { readWholeFile } from '../../../../src/storage/disk/checksummed-binary-file.ts';
import { DATA, specOf, startHost } from '../../../support/host-rig.ts';
import { EntryMaker, SILENT } from '../../../support/log-entries.ts';
import { hostOf } from '../../../support/peer-rig.ts';
import { simulatedWorld, sleep } from '../../../support/worlds.ts';

test('a broker keeps its Raft vote for a deleted partition until it has stored a metadata snapshot that includes the deletion', async () => {
  const { simulation, clock } = simulatedWorld();
  await simulation.run(
    (async () => {
      const host = await startHost(simulation, 1);
      const metadata = new MetadataPartition(clock, () => ({}) as never);
      metadata.apply = () => undefined;
      const spec = {
        ...specOf('meta', 0, [1, 2, 3]),
        id: METADATA_PARTITION,
        topic: METADATA_TOPIC,
      };
      const replica = (await host.addReplica({ ...spec, stateMachine: metadata }))!;
      metadata.attach(replica);
      let wanted = new Map<PartitionKey, PartitionSpec>();
      const assignment = new ReplicaReconciler(
        host,
        { clock, logger: SILENT },
        {
          wanted: () => wanted,
          metadata: () => metadata.span,
          takeMentionEnds: () => () => metadata.span.end,
          hasTopic: () => false,
        },
      );
      const want = (...specs: PartitionSpec[]): void => {
        wanted = new Map(specs.map((one) => [partitionKey(one.id), one]));
        assignment.update();
      };
      const a = specOf('a', 0);
      want(a);
      await sleep(clock, 500);
      expect(host.replica(partitionKey(a.id))?.isLeader).toBe(true);
      // Commit one batch to the metadata log. It stands in for the metadata record that deletes
      // partition `a`.
      const entries = [new EntryMaker(ORIGIN, 5).batch()];
      const from = nodeId(2);
      replica.step({
        kind: 'received',
        from,
        message: {
          kind: 'append-entries',
          term: term(5),
          prevLogIndex: ORIGIN,
          prevLogTerm: term(0),
          entries,
          leaderCommit: entries[0]!.end,
          readContext: 0,
        },
      });
      await sleep(clock, 50);
      expect(metadata.span).toEqual({ start: 0, end: 1 });
      want();
      await sleep(clock, 500);
      expect(host.replica(partitionKey(a.id))).toBeUndefined();

      const disk = simulation.disk(hostOf(1));
      const seen: string[] = [];
      const looks: Promise<void>[] = [];
      disk.onOperation(() => {
        const crashed = disk.clone('power', { data: 'synced', entries: 'synced' });
        looks.push(
          (async () => {
            const path = `${DATA}/hard-state`;
            const { states } = decodeHardStateFile((await readWholeFile(crashed, path))!, path);
            const reset = await readWholeFile(crashed, `${DATA}/${METADATA_TOPIC}-0/reset`);
            const files = (await crashed.list(`${DATA}/${METADATA_TOPIC}-0`)).map(
              ({ name }) => name,
            );
            const isOld = reset === undefined && files.some((name) => name.endsWith('.log'));
            if (isOld && !states.has(partitionKey(a.id))) seen.push(files.join(' '));
          })(),
        );
      });
      replica.step({
        kind: 'received',
        from,
        message: {
          kind: 'install-snapshot',
          term: term(5),
          base: { position: position(100, 0), term: term(5), configuration: spec.configuration },
          logStartOffset: 100,
          state: new MetadataImage().snapshot(),
        },
      });
      // Call `assignment.update()` while the snapshot is still being stored. A real broker can
      // update its replicas at this moment too, because an update is already running or because it
      // is applying metadata records that it read earlier.
      await Promise.resolve();
      assignment.update();
      await sleep(clock, 500);
      await Promise.all(looks);
      expect(looks.length).toBeGreaterThan(3);
      expect(metadata.span.start).toBe(100);
      // There must be no moment at which the disk still has the old metadata but has already lost
      // the partition's Raft vote. After a power failure at such a moment, the broker would reopen
      // the partition without its vote.
      expect(seen).toEqual([]);
      await assignment.stop();
      await host.stop();
    })(),
  );
});
