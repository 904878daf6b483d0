/** The operations of `flotilla archive repair` and `flotilla archive reset`. */
import type { ArchiveRepair, RepairMode } from '../../api/archive-status.ts';
import { MalformedBytes } from '../../base/byte-reader.ts';
import { jsonEntry, OWNERSHIP, ownershipOf } from '../../metadata/archive-entries.ts';
import { BrokerError } from '../../model/errors.ts';
import { showTopicPartition, type TopicPartition } from '../../model/topic-partition.ts';
import { partitionRequest } from '../../api/wire/requests.ts';
import { sleep } from '../../platform/timers.ts';
import type { AdminQuery, OperationContext } from './operation-context.ts';
import { changeEntries } from './change-entries.ts';
import { operation } from './define-admin-operation.ts';
import { rejectProtected } from './reject-protected.ts';
import { DONE, emptyIn, requestIn, responseIn, type WireRequest } from './codecs.ts';
import { readJson, textIn } from '../../cluster/broker-query.ts';
import { withNext } from '../../model/problem.ts';

interface RepairRequest extends TopicPartition {
  readonly mode: RepairMode;
}

/** What a confirmed plan of a reset showed. */
interface ExpectedReset {
  readonly topicId?: string | undefined;
  /** The end of the records that only the archive has, or 0 if there are none. */
  readonly lostBefore?: number | undefined;
}

export function expectedOf(plan: ArchiveRepair): ExpectedReset {
  if (plan.kind === 'unreadable') return { topicId: plan.topicId, lostBefore: plan.logStartOffset };
  if (plan.kind !== 'reset') return {};
  const end = Math.min(plan.to, plan.logStartOffset);
  return { topicId: plan.topicId, lostBefore: plan.from < end ? end : 0 };
}

const MODES: readonly RepairMode[] = ['repair', 'plan-repair', 'plan-reset'];
const CLAIM_WAIT_MS = 10_000;
const CLAIM_POLL_MS = 100;

const resetOnLeader: AdminQuery<TopicPartition, true> = {
  waitMsMax: 20_000,
  asked: {
    toWire: (tp) => ({ resetArchive: partitionRequest.toWire(tp) }),
    fromWire: ({ resetArchive: wire }) =>
      wire == null ? undefined : partitionRequest.fromWire(wire),
  },
  own: {
    toWire: () => ({ done: {} }),
    fromWire: ({ done }) => (done == null ? undefined : true),
  },
  answer: async (broker, tp) => {
    const { archive, replica } = archivedReplica(broker, tp);
    // Whatever only the archive has is lost, as in a trim.
    const plan = await archive.repair(replica, 'plan-reset');
    const { logStartOffset } = replica.log;
    const dropsRecords =
      plan.kind === 'reset'
        ? plan.from < plan.to && (plan.from < logStartOffset || plan.to > replica.highWatermark)
        : logStartOffset > 0;
    if (dropsRecords) await rejectProtected(broker, tp.topic, 'trim');
    await archive.reset(replica);
    return true;
  },
};

const repairOnLeader: AdminQuery<RepairRequest, ArchiveRepair> = {
  waitMsMax: 20_000,
  asked: {
    toWire: (request) => ({ repairArchive: request }),
    fromWire: ({ repairArchive: wire }) => (wire == null ? undefined : repairFromWire(wire)),
  },
  own: textIn('archiveRepair'),
  answer: (broker, request) => {
    const { archive, replica } = archivedReplica(broker, request);
    return archive.repair(replica, request.mode);
  },
};

/** Sets aside a diverged history or records a gap, or only says what that or a reset would do. */
export const repairArchive = operation({
  name: 'repair-archive',
  needs: 'alter',
  request: requestIn('repairArchive', repairFromWire, (request) => request),
  answer: responseIn(
    'archiveRepair',
    (text) => {
      const repair = readJson<ArchiveRepair>(text);
      if (repair === undefined) throw new MalformedBytes('the repair is not valid JSON');
      return repair;
    },
    (repair) => JSON.stringify(repair),
  ),
  changesIn: (request) =>
    request.mode === 'repair'
      ? [
          [
            'cluster-changed',
            { operation: 'repair-archive', partition: showTopicPartition(request) },
          ],
        ]
      : [],
  question: repairOnLeader,
  execute: (broker, request) => broker.queryLeader(request, repairOnLeader, request),
});

/** Discards the archive of a partition. Its leader then uploads the local log again. */
export const resetArchive = operation({
  name: 'reset-archive',
  needs: 'alter',
  request: requestIn(
    'resetArchive',
    (wire): TopicPartition & ExpectedReset => ({
      ...partitionRequest.fromWire(wire),
      topicId: wire.topicId ?? undefined,
      lostBefore: wire.lostBefore ?? undefined,
    }),
    ({ topicId = null, lostBefore = null, ...tp }) => ({
      ...partitionRequest.toWire(tp),
      topicId,
      lostBefore,
    }),
  ),
  answer: DONE,
  changesIn: (tp) => [
    ['cluster-changed', { operation: 'reset-archive', partition: showTopicPartition(tp) }],
  ],
  question: resetOnLeader,
  execute: async (broker, { topicId, lostBefore, ...tp }) => {
    if (lostBefore !== undefined) {
      const request = { ...tp, mode: 'plan-reset' } as const;
      const now = expectedOf(await broker.queryLeader(tp, repairOnLeader, request));
      const isRecreated = topicId !== undefined && (now.topicId ?? topicId) !== topicId;
      if (isRecreated || now.lostBefore! > lostBefore) {
        throw new BrokerError(
          'INVALID_REQUEST',
          withNext(
            `What a reset of ${showTopicPartition(tp)} would lose has changed in the meantime, so nothing was discarded`,
            'run the command again',
          ),
        );
      }
    }
    await broker.queryLeader(tp, resetOnLeader, tp);
  },
});

/**
 * Makes the controller write the cluster's ownership token to the bucket at `remote.storage.url`
 * again. The token marks the bucket as belonging to this cluster. Nothing is deleted. Resolves once
 * the token is stored.
 */
export const resetBucket = operation({
  name: 'reset-bucket',
  needs: 'alter',
  request: emptyIn('resetBucket'),
  answer: DONE,
  changesIn: () => [['cluster-changed', { operation: 'reset-bucket' }]],
  execute: async (broker) => {
    await broker.caughtUp();
    await changeEntries(broker, (image) => {
      const ownership = ownershipOf(image);
      if (ownership === undefined) throw noArchive();
      return { set: [jsonEntry(OWNERSHIP, { ...ownership, isStored: false })], removed: [] };
    });
    await broker.caughtUp();
    for (
      let waitedMs = 0;
      ownershipOf(broker.image())?.isStored !== true;
      waitedMs += CLAIM_POLL_MS
    ) {
      if (waitedMs >= CLAIM_WAIT_MS) {
        throw new BrokerError(
          'REQUEST_TIMED_OUT',
          withNext(
            'The controller has not started the new archive yet, and keeps trying',
            'see why with: npx flotilla archive status',
          ),
        );
      }
      await sleep(broker.clock, CLAIM_POLL_MS);
    }
  },
});

function repairFromWire(wire: NonNullable<WireRequest['repairArchive']>): RepairRequest {
  const mode = MODES.find((one) => one === wire.mode);
  if (mode === undefined) throw new MalformedBytes('the mode of the repair is unknown');
  return { ...partitionRequest.fromWire(wire), mode };
}

export function archivedReplica(broker: OperationContext, tp: TopicPartition) {
  const archive = broker.archive();
  const replica = broker.replicaOf(tp);
  if (archive === undefined) throw noArchive();
  if (broker.settings.archive(replica.options.id.topicId) === undefined) {
    throw new BrokerError('INVALID_REQUEST', `The topic ${tp.topic} is not archived.`);
  }
  return { archive, replica };
}

export function noArchive(): BrokerError {
  return new BrokerError('INVALID_REQUEST', 'There is no archive; set remote.storage.url first.');
}
