/**
 * Assigns a number to each distinct message and to each distinct state of a single server. It also
 * caches the result of each action in each state, so that the model checker does not have to run
 * the action again.
 */
import { InvariantViolation } from '../../../src/base/invariant.ts';
import type { Message } from '../../../src/raft/messages.ts';
import type { RaftNode } from '../../../src/raft/raft-node.ts';
import type { Bounds } from './bounds.ts';
import type { HistoryEvent } from './histories.ts';
import { Numbering } from './numbering.ts';
import { ServerModel, type Action, type ModelServer, type Outcome } from './server.ts';
import { named, textOfConstant, textOfServer, type Renaming } from './server-text.ts';

export interface Local {
  readonly server: ModelServer;
  readonly text: string;
  /**
   * An id for the content of the server's in-memory log. Servers with identical logs have the same
   * id.
   */
  readonly log: number;
  readonly actions: readonly Action[];
  readonly moves: Map<number, Move>;
  readonly codes: (number | undefined)[];
}

/**
 * The result of one action on one server. If the action violates an invariant, the result is the
 * error message. Otherwise it holds the ids of the server's new state (`local`), of the messages
 * that it sent, and of the history event, if there is one.
 */
export type Move =
  | string
  | {
      readonly local: number;
      readonly sent: readonly number[];
      readonly event: number | undefined;
    };

export class ServerStates {
  private readonly model: ServerModel;
  private readonly bounds: Bounds;
  private readonly locals = new Numbering<Local>();
  private readonly messages = new Numbering<Message>();
  private readonly events = new Numbering<HistoryEvent>();
  private readonly logs = new Numbering<undefined>();
  private readonly codes = new Numbering<undefined>();

  constructor(bounds: Bounds, core: typeof RaftNode) {
    this.bounds = bounds;
    this.model = new ServerModel(bounds, core);
  }

  get count(): number {
    return this.locals.values.length;
  }

  start(id: number): number {
    return this.numberOf(this.model.start(id));
  }

  at(local: number): Local {
    return this.locals.values[local]!;
  }

  eventAt(event: number): HistoryEvent {
    return this.events.values[event]!;
  }

  /**
   * Returns the transition that server state `number` makes for one input. If `key` is 0 or more,
   * it identifies a received message. If `key` is negative, `~key` is the index of a local action,
   * such as a timeout.
   */
  move(number: number, key: number): Move {
    const { moves } = this.at(number);
    let move = moves.get(key);
    if (move === undefined) {
      move = this.execute(number, key);
      moves.set(key, move);
    }
    return move;
  }

  actionOf(number: number, key: number): Action {
    if (key < 0) return this.at(number).actions[~key]!;
    return { kind: 'receive', from: senderOf(key), message: this.messageIn(key) };
  }

  /**
   * Runs the action again and returns its full outcome, including details that the cache omits.
   * This is used to print a counterexample.
   */
  outcomeOf(number: number, key: number): Outcome {
    return this.model.act(this.at(number).server, this.actionOf(number, key));
  }

  codeOf(number: number, { index, ids }: Renaming): number {
    const { codes, text } = this.at(number);
    return (codes[index] ??= this.codes.numberOf(
      named(text, (id) => ids[id]!),
      nothing,
    ));
  }

  /**
   * True if the response in `packet` can never affect a server in state `number`. For example, the
   * server has already persisted a higher term, or it did not campaign in the response's term and
   * no longer can.
   *
   * `checkVoid` verifies that the Raft core really ignores these responses.
   */
  isVoid(number: number, packet: number): boolean {
    return isVoid(this.at(number).server, this.messageIn(packet));
  }

  /**
   * Verifies that obsolete messages have no effect. It delivers each message to every server state
   * in which that message is obsolete, and returns the number of deliveries.
   */
  checkVoid(): number {
    let tried = 0;
    for (const [number, { server }] of this.locals.values.slice().entries()) {
      for (const [message, content] of this.messages.values.slice().entries()) {
        if (!isVoid(server, content)) continue;
        for (let from = 1; from <= this.bounds.servers; from += 1) {
          if (from === server.id) continue;
          tried += 1;
          this.checkNothing(number, packetOf(message, from, server.id));
        }
      }
    }
    return tried;
  }

  private checkNothing(number: number, packet: number): void {
    const move = this.move(number, packet);
    const isNothing = typeof move !== 'string' && move.local === number && move.sent.length === 0;
    if (isNothing) return;
    const text = textOfConstant(this.messageIn(packet));
    throw new InvariantViolation(`an answer that nobody awaits has an effect: ${text}`);
  }

  private execute(number: number, key: number): Move {
    const { server } = this.at(number);
    try {
      const outcome = this.model.act(server, this.actionOf(number, key));
      const sent = outcome.sent.map(({ to, message }) => {
        const content = this.messages.numberOf(textOfConstant(message), () => message);
        return packetOf(content, server.id, to);
      });
      return { local: this.numberOf(outcome.server), sent, event: this.eventOf(outcome) };
    } catch (error) {
      if (!(error instanceof InvariantViolation)) throw error;
      return error.message;
    }
  }

  private numberOf(server: ModelServer): number {
    const text = textOfServer(server);
    return this.locals.numberOf(`${server.id}${text}`, () => ({
      server,
      text,
      log: this.logs.numberOf(textOfConstant(server.disk.memory), nothing),
      actions: this.model.actionsOf(server),
      moves: new Map(),
      codes: [],
    }));
  }

  private eventOf({ server, isElected, committed }: Outcome): number | undefined {
    if (!isElected && committed.length === 0) return undefined;
    const { id, raft } = server;
    const event = { id, term: raft.currentTerm, isElected, committed };
    const texts = committed.map((entry) => textOfConstant(entry));
    const text = `${id} ${event.term} ${isElected} ${texts.join()}`;
    return this.events.numberOf(text, () => event);
  }

  private messageIn(packet: number): Message {
    return this.messages.values[Math.floor(packet / (IDS * IDS))]!;
  }
}

function isVoid({ raft, disk }: ModelServer, message: Message): boolean {
  const isOfVote = message.kind === 'request-vote-response';
  if (!isOfVote && message.kind !== 'append-entries-response') return false;
  const durableTerm = disk.hardState.currentTerm;
  if (message.term !== durableTerm) return message.term < durableTerm;
  // This is a pre-vote response with the server's current term. If it is a grant, it is obsolete,
  // because it permits the server to start a term that it has already reached. If it is a
  // rejection, it can be the response to a pre-vote for the next term, so it still matters.
  if (isOfVote && message.isPreVote) return message.voteGranted;
  const isCandidate = raft.role === 'candidate' || raft.role === 'leader';
  return !(isCandidate && raft.currentTerm === durableTerm);
}

const IDS = 8;

/** Packs the ids of a message, its sender and its receiver into one number. */
export function packetOf(message: number, from: number, to: number): number {
  return (message * IDS + from) * IDS + to;
}

export function senderOf(packet: number): number {
  return (packet >> 3) % IDS;
}

export function receiverOf(packet: number): number {
  return packet % IDS;
}

/**
 * Encodes a packet's message and sender as one number, without the receiver. The sender's server id
 * is first mapped through the permutation `ids`.
 */
export function renamedFrom(packet: number, { ids }: Renaming): number {
  return Math.floor(packet / (IDS * IDS)) * IDS + ids[senderOf(packet)]!;
}

function nothing(): undefined {
  return undefined;
}
