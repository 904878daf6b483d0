/**
 * Plays back a recording of a Raft group (raft/recording.ts). Messages that took only milliseconds
 * are slowed down and long idle periods are shortened, so that a viewer can follow the events. The
 * clock shows the recorded time.
 */
import type { Position } from '../../model/log-position.ts';
import type { GroupRecording, RecordedMessage, RecordedState } from '../../raft/recording.ts';
import type { MessagePicture, ServerPicture } from '../raft-diagram/diagram-model.ts';
import { contentOf } from './describe-raft-message.ts';
import type { TimelineFrame, LogEvent, Timeline } from './playback-types.ts';

const TICKS_PER_SECOND = 25;
const GAP_TICKS_MIN = 6;
const GAP_TICKS_MAX = 40;
/** How long a lost message stays visible. */
const LOST_TICKS = 30;
const EVENTS_SHOWN = 8;
/** The maximum number of servers that fit in the circular diagram. */
const SERVERS_MAX = 9;

interface Flight {
  readonly sentAt: number;
  readonly arrivesAt: number;
  readonly picture: Omit<MessagePicture, 'share' | 'isLost'>;
  readonly isLost: boolean;
}

interface Frame {
  readonly at: number;
  readonly servers: readonly ServerPicture[];
  readonly eventCount: number;
}

export class RecordedTimeline implements Timeline {
  readonly ticksPerSecond = TICKS_PER_SECOND;
  readonly isOpen = false;
  readonly chapterStarts = [];
  /**
   * The times of the recorded events in milliseconds, in ascending order. `ticks[i]` is the
   * playback position that corresponds to `times[i]`.
   */
  private readonly times: readonly number[];
  private readonly ticks: readonly number[];
  private readonly frames: readonly Frame[];
  private readonly flights: readonly Flight[];
  private readonly recentEvents: LogEvent[] = [];

  constructor({ events }: GroupRecording) {
    const arrivals = events.flatMap((event) =>
      event.kind === 'message' && event.arrivedMs !== null ? [event.arrivedMs] : [],
    );
    const all = [...events.map(({ atMs }) => atMs), ...arrivals];
    this.times = [...new Set(all)].sort((a, b) => a - b);
    this.ticks = ticksOf(this.times);
    this.frames = this.framesOf(events);
    this.flights = events.flatMap((event, id) =>
      event.kind === 'message' ? [this.flightOf(event, id)] : [],
    );
  }

  get end(): number {
    return this.ticks.at(-1) ?? 0;
  }

  /** Does nothing, because the timeline of a recording has a fixed length. */
  extend(): void {}

  clock(time: number): string {
    const place = Math.max(0, lastAtOrBefore(this.ticks, time));
    return `${((this.times[place] ?? 0) / 1000).toFixed(3)} s`;
  }

  at(time: number): TimelineFrame {
    const place = lastAtOrBefore(
      this.frames.map(({ at }) => at),
      time,
    );
    const { servers, eventCount } = this.frames[Math.max(0, place)] ?? {
      servers: [],
      eventCount: 0,
    };
    const messages = this.flights
      .filter(({ sentAt, arrivesAt }) => sentAt <= time && time < arrivesAt)
      .map(({ sentAt, arrivesAt, picture, isLost }) => {
        const share = (time - sentAt) / (arrivesAt - sentAt);
        return isLost
          ? { ...picture, share: Math.min(share, 0.5), isLost: share >= 0.5 }
          : { ...picture, share };
      });
    const recentEvents = this.recentEvents.slice(
      Math.max(0, eventCount - EVENTS_SHOWN),
      eventCount,
    );
    return { picture: { servers, messages }, recentEvents, chapter: undefined };
  }

  next(time: number): number {
    return this.ticks.find((tick) => tick > time) ?? this.end;
  }

  previous(time: number): number {
    return this.ticks.findLast((tick) => tick < time) ?? 0;
  }

  private tickAt(ms: number): number {
    return this.ticks[lastAtOrBefore(this.times, ms)] ?? 0;
  }

  private flightOf(event: RecordedMessage, id: number): Flight {
    const { from, to, message, atMs, arrivedMs } = event;
    const sentAt = this.tickAt(atMs);
    const { term } = message;
    return {
      sentAt,
      arrivesAt: arrivedMs === null ? sentAt + LOST_TICKS : this.tickAt(arrivedMs),
      picture: { id, from, to, term, ...contentOf(message, offsetOf) },
      isLost: arrivedMs === null,
    };
  }

  private framesOf(events: GroupRecording['events']): readonly Frame[] {
    const ids = [...new Set(events.flatMap((e) => (e.kind === 'state' ? [e.server] : [])))];
    const shown = ids.sort((a, b) => a - b).slice(0, SERVERS_MAX);
    const latest = new Map<number, RecordedState>();
    const frames: Frame[] = [];
    for (const event of events) {
      if (event.kind === 'message') continue;
      const at = this.tickAt(event.atMs);
      if (event.kind === 'note') this.recentEvents.push({ at, sentence: event.text });
      else {
        const sentence = changeOf(latest.get(event.server), event);
        if (sentence !== undefined) this.recentEvents.push({ at, sentence });
        latest.set(event.server, event);
      }
      if (frames.at(-1)?.at === at) frames.pop();
      const servers = shown.map((id) => pictureOf(id, latest.get(id)));
      frames.push({ at, servers, eventCount: this.recentEvents.length });
    }
    return frames;
  }
}

function ticksOf(times: readonly number[]): readonly number[] {
  let tick = 0;
  return times.map((ms, i) => {
    if (i === 0) return 0;
    const gap = GAP_TICKS_MIN + 6 * Math.log10(1 + ms - times[i - 1]!);
    tick += Math.min(GAP_TICKS_MAX, Math.round(gap));
    return tick;
  });
}

/** The index of the last value at or before `value`; -1 if all come later. */
function lastAtOrBefore(sorted: readonly number[], value: number): number {
  let [low, high] = [0, sorted.length];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (sorted[middle]! <= value) low = middle + 1;
    else high = middle;
  }
  return low - 1;
}

function offsetOf({ nextOffset }: Position): number {
  return nextOffset;
}

function changeOf(before: RecordedState | undefined, now: RecordedState): string | undefined {
  const { server, role, term, end } = now;
  if (before === undefined || role === 'stopped') return undefined;
  if (before.role === 'stopped') return `Server ${server} restarts in term ${term}.`;
  if (role !== before.role) {
    if (role === 'leader') return `Server ${server} becomes the leader of term ${term}.`;
    if (role === 'candidate') return `Server ${server} starts term ${term} and votes for itself.`;
    if (role === 'pre-candidate') return `Server ${server} asks whether it could win an election.`;
    if (before.role === 'leader') return `Server ${server} steps down.`;
  }
  if (end >= before.end) return undefined;
  return `Server ${server} truncates its log at offset ${end}, where it conflicts with the leader's.`;
}

function pictureOf(id: number, state: RecordedState | undefined): ServerPicture {
  const name = `${id}`;
  if (state === undefined) return { id, name, role: 'unknown' };
  const { role, isVoter, term, vote, granted, needed, start, commit, end, epochs } = state;
  const isCampaign = role === 'candidate' || role === 'pre-candidate';
  return {
    id,
    name,
    role: role === 'follower' && !isVoter ? 'learner' : role,
    term,
    vote: vote ?? undefined,
    votes: isCampaign ? { granted, needed } : undefined,
    log: { start, end, commit, epochs },
    followers: role === 'leader' ? state.followers : undefined,
  };
}
