/**
 * The operations of `flotilla restore`. A topic is created together with a metadata entry that
 * marks it as being restored and blocks other writers and all readers. Its offsets are then set,
 * its records are imported, and finally it is opened to clients. Each operation is safe to repeat,
 * so an interrupted restore can resume.
 */
import { MalformedBytes } from '../../base/byte-reader.ts';
import { uuidToText } from '../../base/kafka-uuid-base64url.ts';
import {
  ACCESS_STAGES,
  accessStageOf,
  jsonEntry,
  RESTORED,
  RESTORED_ACCESS,
  restoredSources,
  restoreMarkOf,
  RESTORING,
  type RestoreMark,
} from '../../metadata/archive-entries.ts';
import { restorableTopicOf, undoCommandOf } from '../../metadata/deleted-topics.ts';
import type { MetadataImage } from '../../metadata/metadata-image.ts';
import { entriesBefore } from '../../metadata/entries.ts';
import { requireFormed } from '../../metadata/forming.ts';
import { STREAMS_CONFIG, STREAMS_LOG } from '../../metadata/durable-stream-topics.ts';
import { idFromWire, idToWire } from '../../metadata/protobuf-field-conversions.ts';
import { BrokerError } from '../../model/errors.ts';
import { uuid, type Uuid } from '../../model/ids.ts';
import { isOwnTopic } from '../../model/topic-partition.ts';
import { importFromWire, importToWire } from '../../cluster/replicas/import-batches.ts';
import { targetOf } from '../access-control/acl/authorization-error.ts';
import type { OperationContext } from './operation-context.ts';
import { changeEntries } from './change-entries.ts';
import { operation, type AuditedChange } from './define-admin-operation.ts';
import { responseIn, DONE, requestIn } from './codecs.ts';

interface BeginRestoreRequest {
  readonly name: string;
  /**
   * Identifies the archived topic to restore from. An interrupted restore can be resumed only by a
   * request with the same `source`.
   */
  readonly source: string;
  readonly partitionCount: number;
  readonly replicationFactor: number;
  readonly configs: Readonly<Record<string, string>>;
  readonly validateOnly: boolean;
  /** The time of the catalog whose transaction cut the restore uses. */
  readonly cutMs?: number;
  /** With `validateOnly`, also accepts an earlier restore of the same topic to another time. */
  readonly acceptsAnyTime?: boolean;
  /** Repeats the request once the groups' offsets are set, so that members stop waiting for them. */
  readonly hasOffsets?: boolean;
}

interface RestoreState {
  readonly topicId: Uuid;
  readonly isComplete: boolean;
  /** That of the first attempt. A resumed restore must leave out the same transactions. */
  readonly cutMs?: number;
  /** With `acceptsAnyTime`, the time that the earlier restore goes back to. */
  readonly atMs?: number;
  /** What a complete restore has left out, so that a rerun reports the same. */
  readonly omittedRecords?: number;
}

const SOURCE_LENGTH_MAX = 255;

/** Rejects with TOPIC_ALREADY_EXISTS if the topic exists and was not restored from this source. */
export const beginRestore = operation({
  name: 'begin-restore',
  needs: 'alter',
  request: requestIn(
    'beginRestore',
    (wire): BeginRestoreRequest => {
      const source = wire.source ?? '';
      if (source.length > SOURCE_LENGTH_MAX) throw new MalformedBytes('the source is too long');
      return {
        name: wire.name ?? '',
        source,
        partitionCount: wire.partitionCount ?? 0,
        replicationFactor: wire.replicationFactor ?? 0,
        configs: wire.configs ?? {},
        validateOnly: wire.validateOnly ?? false,
        ...cutOf(wire),
        ...(wire.acceptsAnyTime === true && { acceptsAnyTime: true }),
        ...(wire.hasOffsets === true && { hasOffsets: true }),
      };
    },
    (request) => request,
  ),
  answer: responseIn(
    'restoreState',
    ({ topicId, isComplete, cutMs, atMs, omittedRecords }): RestoreState => ({
      topicId: idFromWire(topicId),
      isComplete: isComplete ?? false,
      ...cutOf({ cutMs }),
      ...(atMs ? { atMs } : {}),
      ...omittedOf({ omittedRecords }),
    }),
    (state) => ({ ...state, topicId: idToWire(state.topicId) }),
  ),
  changesIn: ({ name, validateOnly, hasOffsets }, { isComplete }) =>
    validateOnly || hasOffsets || isComplete ? [] : [audited('begin-restore', name)],
  execute: begin,
});

async function begin(
  broker: OperationContext,
  request: BeginRestoreRequest,
): Promise<RestoreState> {
  const { image, caughtUp, changeMetadata } = broker;
  const { source, cutMs, acceptsAnyTime, hasOffsets, ...requested } = request;
  const { name, configs } = requested;
  // If the archived topic stored durable streams, create the restored topic with an internal
  // request. Only an internal request may set `STREAMS_CONFIG`, the config that identifies such a
  // topic.
  const isInternal = configs[STREAMS_CONFIG] === STREAMS_LOG && !isOwnTopic(name);
  const topic = { ...requested, isInternal };
  if (!request.validateOnly) broker.restoreActivity.requested();
  await caughtUp();
  requireFormed(image(), 'A restore works');
  const existing = image().topic(name);
  const started = restoreMarkOf(image(), RESTORING, name);
  if (existing !== undefined) {
    const mark = started ?? restoreMarkOf(image(), RESTORED, name);
    const [cluster, sourceId, time] = mark?.source.split('/') ?? [];
    const isSameTopic = time !== undefined && source.startsWith(`${cluster}/${sourceId}/`);
    if (acceptsAnyTime === true && request.validateOnly && isSameTopic) {
      return { topicId: existing.topicId, isComplete: started === undefined, atMs: Number(time) };
    }
    if (mark?.topicId === existing.topicId && mark.source === source) {
      const isComplete = started === undefined;
      const { partitionCount, validateOnly } = request;
      // If the source cluster is still running, its topic may have grown since the first attempt.
      if (!isComplete && partitionCount > existing.partitions.length) {
        if (mark.hasOffsets && !validateOnly) await markOffsets(broker, name, mark.topicId, false);
        await changeMetadata({ kind: 'add-partitions', name, partitionCount, validateOnly });
      }
      if (hasOffsets && !isComplete && !validateOnly)
        await markOffsets(broker, name, mark.topicId, true);
      return { topicId: mark.topicId, isComplete, ...cutOf(mark), ...omittedOf(mark) };
    }
    throw nameTaken(image(), name, source);
  }
  if (hasOffsets) throw notRestoring(name);
  // Mark the topic as being restored before creating it, so that it never exists without the mark.
  const topicId = started?.source === source ? started.topicId : newTopicId(broker);
  const change = { set: [markEntry(RESTORING, name, { topicId, source, cutMs })], removed: [] };
  const before = entriesBefore((kind) => image().entries(kind), change);
  await changeMetadata({ ...topic, kind: 'create-topic', topicId, validateOnly: true });
  if (request.validateOnly) return { topicId, isComplete: false };
  if (!(await broker.changeEntriesFrom(change, before))) {
    throw new BrokerError('THROTTLING_QUOTA_EXCEEDED', `Another restore of ${name} is starting.`);
  }
  await changeMetadata({ ...topic, kind: 'create-topic', topicId });
  return { topicId, isComplete: false };
}

/** Records whether the groups' offsets are set for all partitions of the topic. */
function markOffsets(
  broker: OperationContext,
  name: string,
  topicId: Uuid,
  hasOffsets: boolean,
): Promise<void> {
  return changeEntries(broker, (image) => {
    const mark = restoreMarkOf(image, RESTORING, name);
    if (mark?.topicId !== topicId) throw notRestoring(name);
    return { set: [markEntry(RESTORING, name, { ...mark, hasOffsets })], removed: [] };
  });
}

function nameTaken(image: MetadataImage, name: string, source: string): BrokerError {
  const deleted = restorableTopicOf(image, name);
  // A restore to a time is a copy of an existing topic.
  const next =
    deleted === undefined || source.split('/').length > 2
      ? 'restore it under another name with --topic and --as, or delete the existing topic and its records.'
      : `restore it under another name with --topic and --as, or restore the last deleted topic of that name with: ${undoCommandOf(deleted.topicId)}`;
  return new BrokerError('TOPIC_ALREADY_EXISTS', `The topic ${name} already exists; ${next}`);
}

function notRestoring(name: string): BrokerError {
  return new BrokerError('POLICY_VIOLATION', `The topic ${name} is not being restored.`);
}

/**
 * Writes archived records to the topic that is being restored. Like a produce request, this
 * operation only writes data, so it does not appear in the audit log.
 */
export const importRecords = operation({
  name: 'import-records',
  needs: 'alter',
  request: requestIn('importRecords', importFromWire, importToWire),
  answer: DONE,
  execute: (broker, request) => {
    broker.restoreActivity.requested();
    return broker.importRecords(request);
  },
});

/** Ends the restore of a topic, which opens it to producers and consumers. */
export const finishRestore = operation({
  name: 'finish-restore',
  needs: 'alter',
  request: requestIn(
    'finishRestore',
    (wire) => ({ name: wire.name ?? '', topicId: idFromWire(wire.topicId), ...omittedOf(wire) }),
    (request) => ({ ...request, topicId: idToWire(request.topicId) }),
  ),
  answer: DONE,
  changesIn: ({ name }) => [audited('finish-restore', name)],
  execute: (broker, { name, topicId, ...omitted }) =>
    changeEntries(broker, (image) => {
      const mark = restoreMarkOf(image, RESTORING, name) ?? restoreMarkOf(image, RESTORED, name);
      if (mark?.topicId !== topicId) throw notRestoring(name);
      return {
        set: [markEntry(RESTORED, name, { ...mark, ...omittedOf(omitted) })],
        removed: [{ kind: RESTORING, key: name }],
      };
    }),
});

/** Advances the restore of an archive's users, ACLs and quotas to at least `stage`, and returns its stage. */
export const markAccessRestore = operation({
  name: 'mark-access-restore',
  needs: 'alter',
  request: requestIn(
    'markAccessRestore',
    (wire) => {
      const [source, stage] = [wire.source ?? '', wire.stage ?? 0];
      if (source.length > SOURCE_LENGTH_MAX) throw new MalformedBytes('the source is too long');
      if (stage > ACCESS_STAGES.complete) throw new MalformedBytes('the stage is unknown');
      return { source, stage, ...(wire.onlyIfFirst === true && { onlyIfFirst: true }) };
    },
    (request) => request,
  ),
  answer: responseIn(
    'accessRestoreStage',
    (stage) => stage,
    (stage) => stage,
  ),
  execute: async (broker, { source, stage, onlyIfFirst }) => {
    await broker.caughtUp();
    const known = accessStageOf(broker.image(), source);
    if (stage <= known) return known;
    if (onlyIfFirst && [...restoredSources(broker.image())].some((one) => one.startsWith(source)))
      return known;
    await changeEntries(broker, (image) => {
      const mark = { stage: Math.max(stage, accessStageOf(image, source)) };
      return { set: [jsonEntry({ kind: RESTORED_ACCESS, key: source }, mark)], removed: [] };
    });
    return stage;
  },
});

function cutOf({ cutMs }: { readonly cutMs?: number | null | undefined }): { cutMs?: number } {
  return cutMs ? { cutMs } : {};
}

function omittedOf({ omittedRecords }: { readonly omittedRecords?: number | null | undefined }): {
  omittedRecords?: number;
} {
  return omittedRecords ? { omittedRecords } : {};
}

function newTopicId({ randomBytes }: OperationContext): Uuid {
  return uuid(uuidToText(randomBytes(16)));
}

function markEntry(kind: string, name: string, mark: RestoreMark) {
  return jsonEntry({ kind, key: name }, mark);
}

function audited(step: string, name: string): AuditedChange {
  return ['topic-changed', { operation: step, resource: targetOf({ kind: 'topic', name }) }];
}
