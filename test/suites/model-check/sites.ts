/**
 * Stores the model checker's sites. A site is one server's state, plus all messages ever sent to
 * that server.
 *
 * A message is never removed from a site. It can be delivered at any time, any number of times, or
 * never. This models reordering, duplication and loss.
 *
 * Each distinct site gets a number, and its possible next steps are computed only once. The state
 * of the whole cluster is then just a few numbers.
 */
import type { RaftNode } from '../../../src/raft/raft-node.ts';
import type { Bounds, Spending } from './bounds.ts';
import { ServerStates, renamedFrom } from './server-states.ts';
import { Numbering } from './numbering.ts';
import { SPENDING_OF } from './server.ts';
import type { Renaming } from './server-text.ts';

interface Site {
  readonly local: number;
  /**
   * The messages that can be delivered to this server. Each is encoded as a number (a packet), and
   * the numbers are sorted in ascending order.
   */
  readonly inbox: readonly number[];
  steps: Steps | undefined;
  /**
   * Caches the results of `send`, which adds a packet to this inbox and thereby produces another
   * site. Maps each packet (a message with its sender and receiver, encoded as one number) to the
   * number of the resulting site.
   */
  readonly sent: Map<number, number>;
  readonly codes: (number | undefined)[];
}

/** The externally visible result of one server action. */
export interface Step {
  /**
   * Identifies the action. A value of 0 or more is a message that the server receives. A negative
   * value is a local action, such as a timeout (see `ServerStates.move`).
   */
  readonly key: number;
  readonly spending: Spending | undefined;
  readonly next: number;
  /** The ids of the messages that this action sends to other servers. */
  readonly sent: readonly number[];
  readonly event: number | undefined;
  readonly violation: string | undefined;
}

/**
 * A server's state and inbox after the server ids have been permuted. This lets the search
 * recognize states that differ only in their server ids.
 */
interface RenamedSite {
  readonly local: number;
  /**
   * The messages that can be delivered to this server, as a bit set with one bit per distinct
   * message.
   */
  readonly inbox: Uint32Array;
}

interface Steps {
  /**
   * The actions that the search explores as separate steps. Normally, this excludes actions that
   * only send one of the `replies`.
   */
  readonly choices: readonly Step[];
  /** The responses that the server can send without changing its own state. */
  readonly replies: readonly number[];
}

export class Sites {
  readonly locals: ServerStates;
  private readonly sites = new Numbering<Site>();
  private readonly codes = new Numbering<RenamedSite>();
  private readonly bits = new Numbering<undefined>();

  /**
   * If true, turns off an optimization in search.ts. With that optimization, a server responds to a
   * message immediately if doing so does not change its state. Without it, every response is a
   * separate step, so the search explores more states.
   */
  private readonly isPlain: boolean;

  constructor(bounds: Bounds, core: typeof RaftNode, isPlain: boolean) {
    this.locals = new ServerStates(bounds, core);
    this.isPlain = isPlain;
  }

  get count(): number {
    return this.sites.values.length;
  }

  start(id: number): number {
    return this.numberOf(this.locals.start(id), []);
  }

  localOf(site: number): number {
    return this.sites.values[site]!.local;
  }

  stepsOf(number: number): Steps {
    const site = this.sites.values[number]!;
    return (site.steps ??= this.findSteps(number, site));
  }

  /**
   * Adds `packet` to the inbox of the site with this number, and returns the number of the
   * resulting site.
   */
  send(number: number, packet: number): number {
    const site = this.sites.values[number]!;
    let next = site.sent.get(packet);
    if (next === undefined) {
      const isKnown = site.inbox.includes(packet);
      next = isKnown ? number : this.numberOf(site.local, [...site.inbox, packet]);
      site.sent.set(packet, next);
    }
    return next;
  }

  /**
   * Renames the servers in a site according to `renaming`, and returns an id for the result. Equal
   * results get the same id, so the model checker can detect states that differ only in their
   * server ids.
   */
  codeOf(number: number, renaming: Renaming): number {
    const { codes, local, inbox } = this.sites.values[number]!;
    return (codes[renaming.index] ??= this.encode(local, inbox, renaming));
  }

  localOfCode(code: number): number {
    return this.codes.values[code]!.local;
  }

  /**
   * True if the inbox of site `more` contains every message in the inbox of site `less`. Both
   * arguments are results of `codeOf`, and the two sites must have the same server state.
   */
  hasAllOf(more: number, less: number): boolean {
    if (more === less) return true;
    const { inbox: all } = this.codes.values[more]!;
    const { inbox: some } = this.codes.values[less]!;
    if (some.length > all.length) return false;
    for (let i = 0; i < some.length; i += 1) if ((some[i]! & ~all[i]!) !== 0) return false;
    return true;
  }

  private encode(local: number, inbox: readonly number[], renaming: Renaming): number {
    const packets = inbox.map((packet) => renamedFrom(packet, renaming)).sort(ascending);
    const code = this.locals.codeOf(local, renaming);
    return this.codes.numberOf(`${code}:${packets.join()}`, () => ({
      local: code,
      inbox: this.bitsOf(packets),
    }));
  }

  private bitsOf(packets: readonly number[]): Uint32Array {
    const numbers = packets.map((packet) => this.bits.numberOf(`${packet}`, () => undefined));
    const words = new Uint32Array(Math.ceil((Math.max(-1, ...numbers) + 1) / 32));
    for (const number of numbers) words[number >> 5]! |= 1 << (number & 31);
    return words;
  }

  private numberOf(local: number, packets: readonly number[]): number {
    const inbox = packets.filter((packet) => !this.locals.isVoid(local, packet)).sort(ascending);
    return this.sites.numberOf(`${local}:${inbox.join()}`, () => ({
      local,
      inbox,
      steps: undefined,
      sent: new Map(),
      codes: [],
    }));
  }

  private findSteps(number: number, { local, inbox }: Site): Steps {
    const { actions } = this.locals.at(local);
    const choices: Step[] = [];
    const replies = new Set<number>();
    for (const key of [...actions.map((_, i) => ~i), ...inbox]) {
      const spending = key < 0 ? SPENDING_OF[actions[~key]!.kind] : undefined;
      const move = this.locals.move(local, key);
      if (typeof move === 'string') {
        const none = { next: number, sent: [], event: undefined };
        choices.push({ key, spending, ...none, violation: move });
        continue;
      }
      const { sent, event } = move;
      const next = move.local === local ? number : this.numberOf(move.local, inbox);
      const isReply = next === number && event === undefined && spending === undefined;
      if (isReply && !this.isPlain) {
        for (const packet of sent) replies.add(packet);
      } else if (next !== number || event !== undefined || sent.length > 0) {
        choices.push({ key, spending, next, sent, event, violation: undefined });
      }
    }
    return { choices, replies: [...replies] };
  }
}

function ascending(a: number, b: number): number {
  return a - b;
}
