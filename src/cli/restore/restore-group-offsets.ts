/** Restores the offsets of consumer groups and share groups, as of the restore point. */
import type { GroupPlan, Offset } from '../../features/archive/format/safe-offsets.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import { mapConcurrently } from '../../base/map-concurrently.ts';
import { countOf } from '../../base/format-units.ts';
import { BrokerError } from '../../model/errors.ts';
import type { Uuid } from '../../model/ids.ts';
import { showTopicPartition } from '../../model/topic-partition.ts';
import { isBrokerError } from '../connect/retry-rules.ts';
import { CliError } from '../cli-error.ts';
import type { RestoredTopic, RestoreJob } from './restore-context.ts';

const REWINDS_SHOWN_MAX = 20;
const GROUPS_AT_ONCE = 8;
const OFFSETS_PER_REQUEST = 100;
/** A request ends with the partition whose finished ranges reach this number. */
const RANGES_PER_REQUEST = 1000;

export function warnOfRewinds({ warn }: RestoreJob, groups: readonly GroupPlan[]): void {
  const isRewound = ({ offset, newest }: Offset): boolean => offset < newest;
  const rewound = groups.filter(({ offsets }) => offsets.some(isRewound));
  for (const { groupId, offsets } of rewound.slice(0, REWINDS_SHOWN_MAX)) {
    const moves = offsets
      .filter(isRewound)
      .map((one) => `${showTopicPartition(one)} from ${one.newest} to ${one.offset}`);
    const more = moves.length > REWINDS_SHOWN_MAX ? ', and more' : '';
    warn(
      `The group ${groupId} goes back in ${moves.slice(0, REWINDS_SHOWN_MAX).join(', ')}${more}.`,
    );
  }
  if (rewound.length <= REWINDS_SHOWN_MAX) return;
  warn(`That affects ${countOf(rewound.length, 'group')} in all; --dry-run lists them.`);
}

/** Returns the number of groups whose offsets were restored. */
export async function restoreGroups(
  job: RestoreJob,
  groups: readonly GroupPlan[],
  topics: readonly RestoredTopic[],
): Promise<number> {
  const ids = new Map(topics.map(({ name, topicId }) => [name, topicId]));
  const results = await mapConcurrently(groups, GROUPS_AT_ONCE, (group) =>
    setOffsets(job, group, ids),
  );
  return results.filter((result) => result === 'set').length;
}

/** A coordinator treats the offsets of a deleted topic like any others, so its error misleads. */
async function requireTopics(broker: BrokerApi, ids: ReadonlyMap<string, Uuid>): Promise<void> {
  const described = await broker.describeTopics([...ids.keys()]);
  const gone = described.find(({ name, topicId, error }) =>
    error === undefined ? topicId !== ids.get(name) : error.name === 'UNKNOWN_TOPIC_OR_PARTITION',
  );
  if (gone === undefined) return;
  throw new CliError(
    `The topic ${gone.name} was deleted during its restore.`,
    'run the same command again.',
  );
}

async function setOffsets(
  { use, warn }: RestoreJob,
  { groupId, isShareGroup, offsets: all }: GroupPlan,
  ids: ReadonlyMap<string, Uuid>,
): Promise<'set' | 'other-type'> {
  try {
    for (const part of inRequests(all)) {
      // Without the id, a coordinator whose metadata lags would take the offsets for those of the
      // deleted topic, and delete them with it.
      const offsets = part.map((one) => ({ ...one, topicId: ids.get(one.topic)! }));
      await use(async (broker) => {
        const { partitions } = await (isShareGroup
          ? broker.share({ kind: 'set-offsets', groupId, partitions: offsets })
          : broker.group(
              { kind: 'commit-offsets', groupId, generationId: -1, memberId: '', offsets },
              { waitsForCoordinator: true },
            ));
        const error = partitions.find((one) => one.error !== undefined)?.error;
        if (error === undefined) return;
        const errorName = typeof error === 'string' ? error : error.name;
        if (errorName === 'UNKNOWN_TOPIC_OR_PARTITION') await requireTopics(broker, ids);
        throw new BrokerError(errorName);
      });
    }
    return 'set';
  } catch (error) {
    if (!isBrokerError(error)) throw error;
    if (!error.retriable) await use((broker) => requireTopics(broker, ids));
    if (error.errorName !== 'GROUP_ID_NOT_FOUND') throw error;
    const listed = all.map((one) => `${showTopicPartition(one)} at ${one.offset}`).join(', ');
    warn(
      `The group ${groupId} is now of another type, so its offsets were not restored: ${listed}.`,
    );
    return 'other-type';
  }
}

function* inRequests(offsets: readonly Offset[]): Generator<Offset[], void, undefined> {
  let [part, ranges]: [Offset[], number] = [[], 0];
  for (const one of offsets) {
    ranges += (one.finished?.length ?? 0) / 2;
    if (part.push(one) < OFFSETS_PER_REQUEST && ranges < RANGES_PER_REQUEST) continue;
    yield part;
    [part, ranges] = [[], 0];
  }
  if (part.length > 0) yield part;
}
