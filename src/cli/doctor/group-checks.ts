/**
 * Checks whether consumer groups keep up. A lagging group is not a cluster problem, but operators
 * want to know about it.
 */
import { shellOperand } from '../../base/shell-quoting.ts';
import type { BrokerApi } from '../../api/broker-api.ts';
import { showCount } from '../../base/format-units.ts';
import { explanationOf } from '../../broker/diagnostics/groups/collect-diagnosis-input.ts';
import { viewGroup, type GroupViewApi } from '../../broker/diagnostics/groups/group-view.ts';
import type { GroupListing } from '../../api/group/requests.ts';
import { ok, problem, type Check } from './check-result.ts';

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
  ...['members-idle', 'keeps-partitions', 'handler-busy'],
]);

/**
 * Lists the groups to check. Groups that are only waiting for a transaction are omitted, because
 * the transaction check reports them. Returns undefined if the groups cannot be listed, for example
 * because a coordinator has just started.
 */
export async function groupsOf(broker: GroupViewApi): Promise<readonly GroupListing[] | undefined> {
  const listed = await broker.group<'list'>({ kind: 'list', withLag: true }).catch(() => undefined);
  if (listed === undefined) return undefined;
  const behind = listed.groups.filter(({ trend }) => trend === 'growing');
  const held = new Set<GroupListing>();
  for (const [at, group] of behind.slice(0, CHECKED_MAX).entries()) {
    if (at - held.size >= GROUPS_MAX) break;
    if (await isHeldBack(broker, group.groupId)) held.add(group);
  }
  return listed.groups.filter((group) => !held.has(group));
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
  groups: readonly GroupListing[] = [],
): Promise<Check[]> {
  const likelihood = ({ type, state, trend }: GroupListing): number =>
    Number(type === 'share' || state === 'Reconciling') * 2 + Number(trend === 'steady');
  // Only so many are inspected, so the likely ones come first.
  const suspects = groups
    .filter(({ state, lag }) => state === 'Reconciling' || (state !== 'Empty' && lag !== 0))
    .toSorted((a, b) => likelihood(b) - likelihood(a));
  const checks: Check[] = [];
  for (const { groupId } of suspects.slice(0, CHECKED_MAX)) {
    if (checks.length >= GROUPS_MAX) break;
    const { findings = [] } = (await explanationOf(broker, groupId).catch(() => undefined)) ?? {};
    const found = findings.find(
      ({ kind, level, mayBeSlow }) => level === 'problem' && STUCK.has(kind) && !mayBeSlow,
    );
    if (found === undefined) continue;
    const next = `npx flotilla group explain ${shellOperand(groupId)}`;
    checks.push(
      problem({ name: 'stuck-groups' }, `Group ${groupId}: ${firstSentence(found.text)}`, next),
    );
  }
  return checks;
}

function firstSentence(text: string): string {
  return text.split(/(?<=\.) /)[0]!;
}

export function groupChecks(groups: readonly GroupListing[] | undefined): Check[] {
  if (groups === undefined) return [];
  const where = { name: 'groups' };
  // Report only groups whose trend is `growing`. A group without consumers has the trend `unread`
  // and is not reported, because it may just be left over from a test.
  const behind = groups.filter(({ trend }) => trend === 'growing');
  if (behind.length === 0) return [ok(where, 'No consumer group is falling behind.')];
  return behind.slice(0, GROUPS_MAX).map(({ groupId, type, lag = 0 }) => {
    const finding = `${type === 'share' ? 'Share' : 'Consumer'} group ${groupId} is falling behind: ${showCount(lag)} records to read.`;
    return problem(where, finding, `npx flotilla group explain ${shellOperand(groupId)}`);
  });
}
