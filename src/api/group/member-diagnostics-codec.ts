/**
 * Converts the response to a group `inspect` request to and from Protobuf (group.proto). The
 * response contains the member and lag details that are used to diagnose a stalled consumer.
 */
import type { flotilla } from '../../protocol/generated/group.js';
import { connectionEnd, list, partitionFromWire, retryingOf, text } from './codec-fields.ts';
import type { GroupResponseOf, MemberSigns, OffsetTrail } from './requests.ts';

type Wire = flotilla.group.v1.GroupInspected.$Properties;
type WireSigns = flotilla.group.v1.MemberSigns.$Properties;
type WireTrail = flotilla.group.v1.OffsetTrail.$Properties;

export function inspectedToWire({ atMs, members, partitions }: GroupResponseOf<'inspect'>): Wire {
  return {
    atMs,
    members: members.map(({ joinedAtMs, awaitedSinceMs, connection, topics, ...others }) => ({
      ...others,
      joinedAtMs: joinedAtMs ?? null,
      awaitedSinceMs: awaitedSinceMs ?? null,
      connection: connection ?? null,
      topics: [...topics],
    })),
    partitions: partitions.map(({ samples, committedAtMs, ...others }) => ({
      ...others,
      committedAtMs: committedAtMs ?? null,
      lagAtMs: samples.map((sample) => sample.atMs),
      lags: samples.map(({ lag }) => lag),
    })),
  };
}

export function inspectedFromWire(wire: Wire): GroupResponseOf<'inspect'> {
  return {
    kind: 'inspect',
    atMs: wire.atMs ?? 0,
    members: list(wire.members, signsFromWire),
    partitions: list(wire.partitions, trailFromWire),
  };
}

function signsFromWire(wire: WireSigns): MemberSigns {
  const { joinedAtMs, awaitedSinceMs, connection, expiresAtMs } = wire;
  return {
    memberId: text(wire.memberId),
    ...(typeof joinedAtMs === 'number' ? { joinedAtMs } : {}),
    heardAtMs: wire.heardAtMs ?? 0,
    sessionTimeoutMs: wire.sessionTimeoutMs ?? 0,
    rebalanceTimeoutMs: wire.rebalanceTimeoutMs ?? 0,
    isAwaited: wire.isAwaited ?? false,
    ...(typeof awaitedSinceMs === 'number' ? { awaitedSinceMs } : {}),
    ...(connection
      ? { connection: { how: connectionEnd(connection.how), atMs: connection.atMs ?? 0 } }
      : {}),
    ...(typeof expiresAtMs === 'number' ? { expiresAtMs } : {}),
    topics: list(wire.topics, text),
    ...retryingOf(wire),
  };
}

function trailFromWire(wire: WireTrail): OffsetTrail {
  const lags = wire.lags ?? [];
  return {
    ...partitionFromWire(wire),
    ...(typeof wire.committedAtMs === 'number' ? { committedAtMs: wire.committedAtMs } : {}),
    samples: list(wire.lagAtMs, (atMs) => atMs)
      .slice(0, lags.length)
      .map((atMs, index) => ({ atMs, lag: lags[index]! })),
  };
}
