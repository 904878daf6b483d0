/**
 * Uses a group's event history to explain why members were removed. The explanation claims only
 * what the events show. A closed connection means that the process exited. Missing heartbeats on an
 * open connection can mean either a network failure or a blocking handler.
 */
import { CONSUMER_FAILED } from '../../../model/leave-reasons.ts';
import type { BrokerEvent, Leadership } from '../../../api/views/history.ts';
import { showDuration } from '../../../base/format-units.ts';
import { explainTakeover } from './explain-coordinator-failover.ts';
import { clockTime, memberAt, type Finding } from '../../../api/views/group-diagnostic-finding.ts';
import { withRemovalFields } from '../../../api/wire/old-sentences.ts';

/**
 * Member removals older than this are not reported, with one exception. If the group is empty and
 * the last removed client has not rejoined, that removal is reported however old it is.
 */
const RECENT_MS = 3_600_000;
const LOSSES_MAX = 5;
const SLOW_NEXT =
  'Process fewer records at once, or raise max.poll.interval.ms (maxPollInterval, rebalanceTimeout) above the longest time that a handler takes.';

export interface Loss {
  readonly removed: BrokerEvent;
  /** The event recorded when the removed member sent a request again, if it did. */
  readonly returned: BrokerEvent | undefined;
  readonly connectionEnded: BrokerEvent | undefined;
  /** The event recorded when the same client id joined again from the same host, if it did. */
  readonly successor: BrokerEvent | undefined;
}

export interface LossContext {
  readonly nowMs: number;
  readonly hasMembers: boolean;
  /** True if the group has unread records but no members left to read them. */
  readonly isMissed: boolean;
  /**
   * Returns true if the group had no unread records at time `ms`. It is called with the time of a
   * removed member's last heartbeat.
   */
  readonly wasAllReadAt: (ms: number) => boolean;
  readonly coordinators: readonly Leadership[];
}

/**
 * Returns each member removal together with its follow-up events, newest first. `events` must be
 * oldest first.
 */
export function lossesOf(events: readonly BrokerEvent[]): Loss[] {
  const losses = events.flatMap((removed, at): Loss[] => {
    if (removed.kind !== 'member-removed') return [];
    const later = events.slice(at + 1);
    const ofMember = (kind: string): BrokerEvent | undefined =>
      later.find((event) => event.kind === kind && event.memberId === removed.memberId);
    // A process that is restarted at once joins before its former session times out.
    const successor = events.find(
      ({ kind, clientId, clientHost, atMs, memberId }, index) =>
        kind === 'member-joined' &&
        (index > at || (atMs > (removed.heardAtMs ?? Infinity) && memberId !== removed.memberId)) &&
        clientId === removed.clientId &&
        clientHost === removed.clientHost,
    );
    return [
      {
        removed: withRemovalFields(removed),
        successor,
        returned: ofMember('member-returned'),
        connectionEnded: ofMember('connection-ended'),
      },
    ];
  });
  return losses.toReversed();
}

export function explainLosses(losses: readonly Loss[], context: LossContext): Finding[] {
  const { nowMs, hasMembers } = context;
  const [latest] = losses;
  const relevant = losses.filter(({ removed, successor }) => {
    if (nowMs - removed.atMs <= RECENT_MS) return true;
    return !hasMembers && successor === undefined && removed.atMs === latest?.removed.atMs;
  });
  const clients = new Set<string>();
  const findings = relevant.flatMap((loss) => {
    // If the same client was removed and rejoined several times, report only its latest removal.
    const client = JSON.stringify([loss.removed.clientId, loss.removed.clientHost]);
    if (loss.successor !== undefined && clients.has(client)) return [];
    clients.add(client);
    return [withSuccessor(explainLoss(loss, context), loss, context)];
  });
  return findings.slice(0, LOSSES_MAX);
}

function withSuccessor(finding: Finding, { successor }: Loss, { nowMs }: LossContext): Finding {
  if (successor === undefined) return finding;
  const back = `Its client rejoined at ${clockTime(successor.atMs, nowMs)} as ${successor.memberId}.`;
  return { ...finding, level: 'notice', text: `${finding.text} ${back}` };
}

function explainLoss(loss: Loss, context: LossContext): Finding {
  const { removed } = loss;
  const { memberId = '', clientHost, atMs, reason = '', memberReason: given = '' } = removed;
  const about = { atMs, memberId };
  const who = memberAt(memberId, clientHost);
  const at = clockTime(atMs, context.nowMs);
  switch (removed.loss) {
    case 'left':
      return { ...about, ...explainLeaving({ who, at, given, isMissed: context.isMissed }) };
    case 'session':
      return { ...about, ...explainSilence(loss, who, context) };
    case 'rejoin':
      return {
        ...about,
        kind: 'handler-slow',
        level: 'problem',
        next: SLOW_NEXT,
        text: `${who} was removed at ${at}: it kept sending heartbeats but did not ${removed.awaited === 'revocation' ? 'release its revoked partitions in time' : 'rejoin in time during a rebalance'}. Its handler was probably busy.`,
      };
    default:
      return {
        ...about,
        kind: 'member-lost',
        level: 'problem',
        next: SLOW_HANDLER_ADVICE,
        text: `${who} was removed at ${at}: ${reason}.`,
      };
  }
}

const SLOW_HANDLER_ADVICE = "Check this consumer's log and restart it.";

interface Leaving {
  readonly who: string;
  readonly at: string;
  /** The member's own words, because Kafka's protocol has no other field for them. */
  readonly given: string;
  readonly isMissed: boolean;
}

function explainLeaving({ who, at, given, isMissed }: Leaving): Omit<Finding, 'atMs'> {
  const givenReason = given === '' ? '' : ` Its reason: ${given.replace(/\.$/, '')}.`;
  if (given.startsWith(CONSUMER_FAILED)) {
    return {
      kind: 'member-failed',
      level: isMissed ? 'problem' : 'notice',
      text: `${who} stopped at ${at} because of an error: ${given.slice(CONSUMER_FAILED.length).replace(/\.$/, '')}.`,
      next: "See the consumer's log for the whole error. It may fail on the same record at its next start.",
    };
  }
  if (/poll/i.test(given)) {
    return {
      kind: 'handler-slow',
      level: 'problem',
      next: SLOW_NEXT,
      text: `${who} left at ${at} because it did not poll within max.poll.interval.ms: its handler took too long.${givenReason}`,
    };
  }
  return {
    kind: 'member-left',
    level: isMissed ? 'problem' : 'notice',
    text: `${who} left the group at ${at}.${givenReason}`,
    ...(isMissed ? { next: 'Restart the consumer if it should be running.' } : {}),
  };
}

function explainSilence(loss: Loss, who: string, context: LossContext): Omit<Finding, 'atMs'> {
  const { removed, returned, connectionEnded } = loss;
  const { nowMs } = context;
  const { heardAtMs = removed.atMs } = removed;
  const heard = clockTime(heardAtMs, nowMs);
  const dropped = clockTime(removed.atMs, nowMs);
  const silentFor = showDuration(removed.atMs - heardAtMs);
  const how = removed.connection ?? connectionEnded?.connection;
  if (returned !== undefined) {
    const tookMs = returned.atMs - heardAtMs;
    return {
      kind: 'handler-blocked',
      level: 'problem',
      text: `${who} sent no heartbeat for ${showDuration(tookMs)}, from ${heard} to ${clockTime(returned.atMs, nowMs)}, and was removed at ${dropped}. It then resumed, so the process was running all along and was most likely blocked by its handler. Some clients, such as kafkajs, send heartbeats only between records.`,
      next: 'Call heartbeat() in long-running handlers, process fewer records at once, or raise the session timeout above the longest time that a handler takes.',
    };
  }
  if (how === 'closed') {
    const endedAtMs = removed.connectionEndedAtMs ?? connectionEnded?.atMs ?? removed.atMs;
    return {
      kind: 'process-ended',
      level: 'problem',
      text: `${who} disconnected at ${clockTime(endedAtMs, nowMs)} without leaving the group. The client closed the connection, as happens when a process crashes, is killed, or closes while a handler still runs. The group removed it at ${dropped}.`,
      next: 'Check the logs of the process and its host for the cause (out of memory, for example), and restart it.',
    };
  }
  if (how === 'silent') return { ...lostNetwork(who, heard, dropped), level: 'problem' };
  const { coordinators } = context;
  const takeover = explainTakeover(who, coordinators, { heardAtMs, atMs: removed.atMs, nowMs });
  if (takeover !== undefined) return takeover;
  const wasIdle = context.wasAllReadAt(heardAtMs);
  return {
    kind: wasIdle ? 'network-lost' : 'member-silent',
    level: 'problem',
    text: `${who} has been silent since ${heard}, and was removed at ${dropped} after ${silentFor}. Its connection was never closed, so its process did not simply exit. ${
      wasIdle
        ? 'It had no records to process, so either its network is down or its process or host is frozen.'
        : 'Either its handler is blocking it (some clients, such as kafkajs, send heartbeats only between records), or its network is down.'
    }`,
    next: `Check whether ${hostOf(removed)} is reachable. If it is, check what this consumer's handler is doing.`,
  };
}

function lostNetwork(who: string, heard: string, dropped: string): Omit<Finding, 'level'> {
  return {
    kind: 'network-lost',
    text: `${who} has been silent since ${heard}, and its connection timed out without being closed. Its network or its host is down. The group removed it at ${dropped}.`,
    next: 'Check the host and the network. The consumer rejoins automatically once it can reach a broker.',
  };
}

function hostOf({ clientHost = '' }: BrokerEvent): string {
  return clientHost.replace(/^\//, '') || 'its host';
}
