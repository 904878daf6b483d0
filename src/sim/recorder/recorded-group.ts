import type { NodeId } from '../../model/ids.ts';
import type { PartitionKey } from '../../model/topic-partition.ts';
import type { Effect } from '../../raft/effects.ts';
import type { Message } from '../../raft/messages.ts';
import type { RaftNode } from '../../raft/raft-node.ts';
import type {
  LightMessage,
  RecordedEvent,
  RecordedMessage,
  RecordedState,
} from '../../raft/recording.ts';

/**
 * The number of recent events that are kept per group. A busy group sends several thousand messages
 * in a run.
 */
const EVENTS_MAX = 40_000;
/**
 * A message that has not arrived after this many newer ones were sent on its link counts as lost.
 */
const WAITING_MAX = 64;
const EPOCHS_MAX = 20;

interface Waiting extends RecordedMessage {
  arrivedMs: number | null;
  readonly signature: string;
}

export class RecordedGroup {
  readonly key: PartitionKey;
  readonly name: string;
  private readonly now: () => number;
  private kept: RecordedEvent[] = [];
  private readonly latest = new Map<number, RecordedState>();
  private readonly waiting = new Map<string, Waiting[]>();

  constructor(key: PartitionKey, name: string, now: () => number) {
    this.key = key;
    this.name = name;
    this.now = now;
  }

  get events(): readonly RecordedEvent[] {
    return this.kept;
  }

  note(text: string): void {
    this.add({ kind: 'note', atMs: this.now(), text });
  }

  /** Records the state of a server if it has changed. */
  saw(server: number, raft: RaftNode): void {
    const known = this.latest.get(server);
    const state = stateOf(server, raft, known);
    if (state === known) return;
    this.changed({ ...state, atMs: this.now() });
  }

  stopped(server: number): void {
    const known = this.latest.get(server);
    if (known === undefined || known.role === 'stopped') return;
    this.changed({ ...known, atMs: this.now(), role: 'stopped', followers: [], granted: [] });
  }

  carriesOut(from: number, effect: Effect): void {
    if (effect.kind === 'send') this.sent(from, effect.to, lightened(effect.message));
    if (effect.kind === 'send-entries') {
      // Record the message with zero entries for now, because the number of entries is known only
      // when the message arrives.
      this.sent(from, effect.to, { ...effect.request, entries: { length: 0 } });
    }
  }

  received(from: number, to: number, message: Message): void {
    const link = this.waiting.get(`${from} ${to}`) ?? [];
    const signature = signatureOf(message);
    const place = link.findIndex((one) => one.signature === signature);
    if (place < 0) return;
    const [arrived] = link.splice(place, 1);
    arrived!.arrivedMs = this.now();
    if (message.kind === 'append-entries') {
      Object.assign(arrived!.message, { entries: { length: message.entries.length } });
    }
  }

  private sent(from: number, to: NodeId, message: LightMessage): void {
    const sent: Waiting = {
      kind: 'message',
      atMs: this.now(),
      arrivedMs: null,
      from,
      to,
      message,
      signature: signatureOf(message),
    };
    const link = this.waiting.get(`${from} ${to}`) ?? [];
    link.push(sent);
    if (link.length > WAITING_MAX) link.shift();
    this.waiting.set(`${from} ${to}`, link);
    this.add(sent);
  }

  private changed(state: RecordedState): void {
    this.latest.set(state.server, state);
    this.add(state);
  }

  private add(event: RecordedEvent): void {
    this.kept.push(event);
    if (this.kept.length >= 2 * EVENTS_MAX) this.kept = this.kept.slice(-EVENTS_MAX);
  }
}

/**
 * Returns the server's current state, or `known` itself if nothing has changed. Most steps of a
 * server change nothing that is recorded.
 */
function stateOf(server: number, raft: RaftNode, known: RecordedState | undefined): RecordedState {
  const followers = raft.followers().map(({ nodeId, match, next }) => ({
    id: nodeId,
    match: match.nextOffset,
    next: next.nextOffset,
  }));
  const granted = [...raft.election().votes].flatMap(([id, isGranted]) => (isGranted ? [id] : []));
  const changing = {
    role: raft.role,
    isVoter: raft.isVoter,
    term: raft.currentTerm,
    vote: raft.votedFor ?? null,
    start: raft.base.position.nextOffset,
    commit: raft.commitIndex.nextOffset,
    end: raft.lastPosition.nextOffset,
  };
  const isSame =
    known !== undefined &&
    Object.entries(changing).every(
      ([name, value]) => known[name as keyof typeof changing] === value,
    ) &&
    known.granted.length === granted.length &&
    known.followers.length === followers.length &&
    known.followers.every(
      ({ id, match, next }, i) =>
        followers[i]!.id === id && followers[i]!.match === match && followers[i]!.next === next,
    );
  if (isSame) return known;
  const { runs } = raft.describe();
  return {
    kind: 'state',
    atMs: 0,
    server,
    ...changing,
    granted,
    needed: Math.floor(raft.configuration.voters.length / 2) + 1,
    epochs: runs.slice(-EPOCHS_MAX).map(({ term, from }) => ({ term, start: from.nextOffset })),
    followers,
  };
}

function lightened(message: Message): LightMessage {
  if (message.kind === 'append-entries') {
    return { ...message, entries: { length: message.entries.length } };
  }
  if (message.kind !== 'install-snapshot') return message;
  const { kind, term, base, logStartOffset } = message;
  return { kind, term, logStartOffset, base: { position: base.position } };
}

/**
 * Returns the key that is used to match a received message with the recorded send on the same link.
 * Messages with the same key are treated as interchangeable.
 */
function signatureOf(message: LightMessage): string {
  const { kind, term } = message;
  switch (message.kind) {
    case 'request-vote':
    case 'request-vote-response':
      return `${kind} ${term} ${message.isPreVote}`;
    case 'append-entries': {
      const { nextOffset, ordinal } = message.prevLogIndex;
      return `${kind} ${term} ${nextOffset} ${ordinal} ${message.readContext}`;
    }
    case 'append-entries-response': {
      const { result } = message;
      const at = result.kind === 'success' ? result.matchIndex : result.hint.position;
      return `${kind} ${term} ${result.kind} ${at.nextOffset} ${at.ordinal} ${message.readContext}`;
    }
    default:
      return `${kind} ${term}`;
  }
}
