/**
 * Checks whether consumer groups keep up. A lagging group is not a cluster problem, but operators
 * want to know about it.
 */
import { shellOperand } from '../../base/shell-quoting.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import { showCount, countOf } from '../../base/format-units.ts';
import { explanationOf } from '../../broker/diagnostics/groups/collect-diagnosis-input.ts';
import { viewGroup, type GroupViewApi } from '../../broker/diagnostics/groups/group-view.ts';
import type { GroupListing, ListGroupsResponse } from '../../api/group/requests.ts';
import { ok, problem, type Check, unknown } from './check-result.ts';
import { messageOf } from '../../base/error-message.ts';
import { showPartitions } from '../../api/views/group-diagnostic-finding.ts';
import {
  isLagUnknown,
  knownLag,
  showPartialLag,
  unknownLagNotice,
  unlistedNotice,
} from '../../api/views/unknown-lag.ts';
import { isBrokerError } from '../connect/retry-rules.ts';

/** Maximum number of groups to report. `group list` shows the rest. */
const GROUPS_MAX = 10;
/**
 * The maximum number of groups to inspect. Inspecting a group is expensive, because it sends
 * requests to the leaders of all the group's partitions.
 */
const CHECKED_MAX = 100;

/**
 * The kinds of diagnostic findings that mean that a group is stuck, whether or not its lag is
 * growing. Having no members is deliberately not in this list, because an empty group might just be
 * left over from a test.
 */
const STUCK: ReadonlySet<string> = new Set([
  ...['dead-letters-blocked', 'delivery-blocked', 'locks-taken', 'records-fail', 'records-held'],
  ...['members-idle', 'keeps-partitions', 'handler-busy', 'waiting-keys'],
]);

/** A coordinator measures only so many groups for one request, and the rest for the next ones. */
const LIST_REQUESTS_MAX = 10;

interface FoundGroups {
  readonly groups: readonly GroupListing[];
  /** Says which groups could not be listed, and why. */
  readonly missing?: string | undefined;
}

export async function listWithLag(
  broker: Pick<BrokerApi, 'group'>,
  topic?: string,
): Promise<ListGroupsResponse> {
  const filter = topic === undefined ? {} : { topic };
  for (let requests = 1, before = Infinity; ; requests += 1) {
    const listed = await broker.group<'list'>({
      kind: 'list',
      withLag: true,
      allowsPartial: true,
      ...filter,
    });
    const { length } = listed.groups.filter((one) => isLagUnknown(one) && !one.unknownPartitions);
    if (length === 0 || length >= before || requests === LIST_REQUESTS_MAX) return listed;
    before = length;
  }
}

/**
 * Lists the groups to check. Groups that are only waiting for a transaction are omitted, because
 * the transaction check reports them.
 */
export async function groupsOf(broker: GroupViewApi): Promise<FoundGroups> {
  const listed = await listWithLag(broker).catch(messageOf);
  if (typeof listed === 'string') return { groups: [], missing: `No group was checked: ${listed}` };
  const behind = listed.groups.filter(({ trend }) => trend === 'growing');
  const held = new Set<GroupListing>();
  for (const [at, group] of behind.slice(0, CHECKED_MAX).entries()) {
    if (at - held.size >= GROUPS_MAX) break;
    if (await isHeldBack(broker, group.groupId)) held.add(group);
  }
  return {
    groups: listed.groups.filter((group) => !held.has(group)),
    missing: unlistedNotice(listed),
  };
}

async function isHeldBack(broker: GroupViewApi, groupId: string): Promise<boolean> {
  const { partitions = [] } = (await viewGroup(broker, groupId).catch(() => undefined)) ?? {};
  return (
    partitions.some(({ heldAt }) => heldAt !== undefined) &&
    partitions.every(({ heldAt, trend }) => heldAt !== undefined || trend !== 'growing')
  );
}

/**
 * Reports the first problem of each group that is stuck. Its lag does not show that, because it stops
 * growing when the producers stop.
 */
export async function stuckGroupChecks(
  broker: BrokerApi,
  { groups }: FoundGroups,
): Promise<Check[]> {
  const likelihood = ({ type, state, trend }: GroupListing): number =>
    Number(type === 'share' || state === 'Reconciling') * 2 + Number(trend === 'steady');
  // Only so many are inspected, so the likely ones come first.
  const suspects = groups
    .filter(({ state, lag }) => state === 'Reconciling' || (state !== 'Empty' && lag !== 0))
    .toSorted((a, b) => likelihood(b) - likelihood(a));
  const checks: Check[] = [];
  const where = { name: 'stuck-groups' };
  const denied: string[] = [];
  const failed: string[] = [];
  for (const group of suspects.slice(0, CHECKED_MAX)) {
    if (checks.length >= GROUPS_MAX) break;
    const { groupId } = group;
    const explanation = await explanationOf(broker, groupId).catch((error: unknown) => {
      const isDenied = isBrokerError(error) && error.errorName.endsWith('AUTHORIZATION_FAILED');
      (isDenied ? denied : failed).push(groupId);
    });
    const { findings = [] } = explanation ?? {};
    if (explanation && (await hidesTopics(broker, group))) denied.push(groupId);
    const found = findings.find(
      ({ kind, level, mayBeSlow }) => level === 'problem' && STUCK.has(kind) && !mayBeSlow,
    );
    if (found === undefined) continue;
    const next = `npx flotilla group explain ${shellOperand(groupId)}`;
    checks.push(problem(where, `Group ${groupId}: ${firstSentence(found.text)}`, next));
  }
  if (denied.length > 0) {
    const next = `allow describe on each group and its topics: npx flotilla acl add USER describe group ${shellOperand(denied[0]!)}`;
    checks.push(unknown(where, notChecked(denied, 'for lack of permission'), next));
  }
  if (failed.length > 0) {
    const next = `npx flotilla group explain ${shellOperand(failed[0]!)}`;
    checks.push(unknown(where, notChecked(failed, 'because a request failed'), next));
  }
  // A large cluster is always above the limit, so this must not change the exit code.
  const skipped = suspects.slice(CHECKED_MAX).map(({ groupId }) => groupId);
  if (skipped.length > 0)
    checks.push(
      ok(where, notChecked(skipped, `because only the ${CHECKED_MAX} most likely to be stuck are`)),
    );
  return checks;
}

/** True if the group has lag, but this user may describe none of its topics. */
async function hidesTopics(broker: BrokerApi, group: GroupListing): Promise<boolean> {
  const { groupId } = group;
  try {
    const { partitions } = await broker.group<'inspect'>({ kind: 'inspect', groupId });
    return partitions.length === 0 && knownLag(group) > 0;
  } catch {
    return false;
  }
}

function notChecked(groupIds: readonly string[], reason: string): string {
  return `${countOf(groupIds.length, 'group was', 'groups were')} not checked, ${reason}: ${showPartitions(groupIds)}.`;
}

function firstSentence(text: string): string {
  return text.split(/(?<=\.) /)[0]!;
}

export function groupChecks({ groups, missing }: FoundGroups): Check[] {
  const where = { name: 'groups' };
  // Report only groups whose trend is `growing`. A group without consumers has the trend `unread`
  // and is not reported, because it may just be left over from a test.
  const behind = groups.filter(({ trend }) => trend === 'growing');
  const checks = behind.slice(0, GROUPS_MAX).map(({ groupId, type, lag, partialLag }) => {
    const records = lag === undefined ? showPartialLag(partialLag) : showCount(lag);
    const finding = `${type === 'share' ? 'Share' : 'Consumer'} group ${groupId} is falling behind: ${records} records to read.`;
    return problem(where, finding, `npx flotilla group explain ${shellOperand(groupId)}`);
  });
  if (missing !== undefined) checks.push(unknown(where, missing));
  const first = groups.find(isLagUnknown);
  if (first !== undefined) {
    const next = `npx flotilla group describe ${shellOperand(first.groupId)}`;
    checks.push(unknown(where, unknownLagNotice(groups)!, next));
  }
  return checks.length > 0 ? checks : [ok(where, 'No consumer group is falling behind.')];
}
