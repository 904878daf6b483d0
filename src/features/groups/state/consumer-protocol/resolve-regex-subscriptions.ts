/**
 * Resolves each subscription regex to a list of topics. A regex matches nothing until it is
 * resolved. Members with the same regex share the result, so it includes only topics that all of
 * them have permission to describe.
 */
import { BrokerError } from '../../../../model/errors.ts';
import type { CoordinatorStep } from '../coordinator-step.ts';
import { isStateFull, partBytesMax } from './size-limits.ts';
import { raiseEpoch, setResolved } from './changes.ts';
import type { ConsumerGroup, ConsumerMember, Resolution } from './consumer-group-state.ts';
import { compilePattern, type Pattern } from './compile-subscription-regex.ts';
import type { TopicFilter } from './coordinator-context.ts';

/**
 * The minimum time between two searches for the topics that match a regex, so that a burst of new
 * topics causes only one search.
 */
const PAUSE_MS = 10_000;
/**
 * How often each regex is matched against the topics again, because permissions can change without
 * the coordinator being notified.
 */
const REFRESH_MS = 600_000;
const RETRY_MS = 1000;
/**
 * The maximum number of pattern-matching steps in one call to the coordinator. This many steps take
 * a few milliseconds.
 */
const SLICE_STEPS = 200_000;
const STEPS_PER_PERMISSION = 50;

/** Call this when a member that subscribes with `regex` has joined or left the group. */
export function regexUsersChanged(
  step: CoordinatorStep,
  group: ConsumerGroup,
  regex: string | undefined,
): void {
  if (regex === undefined) return;
  if (usersOf(group, regex).length === 0) {
    group.resolutions.delete(regex);
    if (group.resolved.has(regex)) setResolved(step, group, regex, null);
    return;
  }
  const known = group.resolutions.get(regex);
  if (known !== undefined) return searchSoon(step, group, known);
  group.resolutions.set(regex, { dueAtMs: step.nowMs, beganAtMs: 0, search: undefined });
  group.wakeBy(step.nowMs);
}

/**
 * Removes the topics that this member is not authorized to describe from the list of topics that
 * match its subscription regex.
 *
 * All members with the same regex share that list. Suppose that a new member has fewer permissions
 * than the others. Without this step, it could be assigned a forbidden topic before the regex is
 * resolved again.
 */
export function hideForbidden(
  step: CoordinatorStep,
  group: ConsumerGroup,
  { profile, mayDescribe }: ConsumerMember,
): void {
  const { regex } = profile;
  if (regex === undefined || mayDescribe === undefined) return;
  const resolution = group.resolutions.get(regex);
  if (resolution?.search !== undefined)
    Object.assign(resolution, { search: undefined, dueAtMs: step.nowMs });
  const topics = group.resolved.get(regex)?.topics ?? [];
  const allowed = topics.filter((topic) => mayDescribe(topic));
  if (allowed.length === topics.length) return;
  setResolved(step, group, regex, allowed);
  raiseEpoch(step, group, 'a member may not describe all topics of its regex');
  group.assignableAtMs = 0;
}

export function searchAllSoon(step: CoordinatorStep, group: ConsumerGroup): void {
  for (const resolution of group.resolutions.values()) searchSoon(step, group, resolution);
}

function searchSoon(step: CoordinatorStep, group: ConsumerGroup, resolution: Resolution): void {
  resolution.dueAtMs = Math.min(
    resolution.dueAtMs,
    Math.max(step.nowMs, resolution.beganAtMs + PAUSE_MS),
  );
  group.wakeBy(resolution.dueAtMs);
}

/**
 * Matches the next chunk of topic names against one of the group's regexes, if any regex is due to
 * be resolved. Then schedules the next call.
 */
export function resolveSome(step: CoordinatorStep, group: ConsumerGroup): void {
  const dueAtMs = ({ search, dueAtMs: atMs }: Resolution): number => (search ? step.nowMs : atMs);
  const due = [...group.resolutions].find(([, resolution]) => dueAtMs(resolution) <= step.nowMs);
  if (due !== undefined && !step.hasSearched) continueSearch(step, group, ...due);
  for (const resolution of group.resolutions.values()) group.wakeBy(dueAtMs(resolution));
}

function continueSearch(
  step: CoordinatorStep,
  group: ConsumerGroup,
  regex: string,
  resolution: Resolution,
): void {
  const filters = filtersOf(group, regex);
  // If the regex already has a list of topics, keep that list until this broker's metadata has
  // caught up. A search of stale metadata could miss topics that the previous coordinator found.
  const mayLose = !step.state.isMetadataCurrent && group.resolved.has(regex);
  if (filters === undefined || mayLose) {
    Object.assign(resolution, { search: undefined, dueAtMs: step.nowMs + RETRY_MS });
    return;
  }
  step.hasSearched = true;
  if (resolution.search === undefined) {
    resolution.search = {
      pattern: patternOf(step, group, regex),
      names: group.cluster.topicNames(),
      matched: [],
      next: 0,
    };
    resolution.beganAtMs = step.nowMs;
    resolution.dueAtMs = step.nowMs + REFRESH_MS;
  }
  const { search } = resolution;
  const { pattern, names, matched } = search;
  for (let steps = 0; steps < SLICE_STEPS && search.next < names.length; search.next += 1) {
    const name = names[search.next]!;
    steps += (name.length + 1) * pattern.size;
    if (!pattern.matches(name)) continue;
    steps += filters.length * STEPS_PER_PERMISSION;
    if (filters.every((mayDescribe) => mayDescribe(name))) matched.push(name);
  }
  if (search.next < names.length) return;
  resolution.search = undefined;
  found(step, group, regex, matched);
}

/**
 * The broker that accepted a stored regex may have had another version of re2js. If this one
 * rejects it, the regex keeps its topics, because an error would stop the whole coordinator.
 */
function patternOf(step: CoordinatorStep, group: ConsumerGroup, regex: string): Pattern {
  try {
    return compilePattern(regex);
  } catch (error) {
    if (!(error instanceof BrokerError)) throw error;
    const reason = `a stored regex matches no new topics. ${error.message}`;
    step.note({ kind: 'rebalance-began', groupId: group.id, reason });
    const known = new Set(group.resolved.get(regex)?.topics);
    return { size: 1, matches: (name) => known.has(name) };
  }
}

function found(
  step: CoordinatorStep,
  group: ConsumerGroup,
  regex: string,
  matched: readonly string[],
): void {
  const before = group.resolved.get(regex)?.topics;
  const known = new Set(before);
  let bytesLeft = isStateFull(step)
    ? 0
    : partBytesMax(step) - [...known].reduce((sum, name) => sum + name.length + 2, 0);
  const topics = matched
    .filter((name) => known.has(name) || (bytesLeft -= name.length + 2) >= 0)
    .toSorted();
  if (topics.length < matched.length) {
    const reason = `${matched.length - topics.length} topics of a regex are not consumed, because their names exceed the coordinator's size limit`;
    step.note({ kind: 'rebalance-began', groupId: group.id, reason });
  }
  const isSame = topics.length === known.size && topics.every((name) => known.has(name));
  if (!isSame || before === undefined) setResolved(step, group, regex, topics);
  if (!isSame) raiseEpoch(step, group, 'a regex matches other topics');
}

/**
 * For each member that subscribes with this regex, returns the function that checks whether the
 * member is allowed to describe a topic. Returns undefined while the members' permissions are
 * unknown.
 */
function filtersOf(group: ConsumerGroup, regex: string): TopicFilter[] | undefined {
  const present = usersOf(group, regex).filter(
    (member) => !member.isAway && member.connection === undefined,
  );
  const filters = present.flatMap(({ mayDescribe }) => mayDescribe ?? []);
  return present.length > 0 && filters.length === present.length
    ? [...new Set(filters)]
    : undefined;
}

function usersOf({ members }: ConsumerGroup, regex: string): ConsumerMember[] {
  return [...members.values()].filter(({ profile }) => profile.regex === regex);
}
