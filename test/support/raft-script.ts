/**
 * Runs the scripts of the Raft golden-file tests. A script is a text file of blocks. Each block has
 * a list of commands, then a `----` line, and then the expected trace of the actions and messages
 * of the servers.
 *
 * Each command is on its own line, and a line that starts with "#" is a comment. Servers are
 * identified by number. Logs, positions and configurations use the notation of raft-logs.ts. The
 * table below has example commands on the left and their effects on the right.
 *
 *   cluster 3                 Starts servers 1 to 3, all as voters.
 *   cluster voters=1,2>2,3    Starts the servers with the given configuration.
 *   cluster 3 servers=4       Also starts server 4, which is not a member yet.
 *   cluster 3 append=16       Limits AppendEntries to 16 bytes. A non-batch entry counts as 64.
 *   cluster 3 window=99       Limits the bytes in flight to each follower to 99.
 *   server 2 term=7 vote=1    Restarts server 2 on a new disk with this term and vote.
 *   server 2 log=1 s4 4*3     Restarts server 2 on a new disk with this log.
 *   server 2 base=(3,0)^2     Restarts server 2 on a new disk whose log starts at this point.
 *   quiet                     Drops the output of the whole block, wherever it appears in it.
 *   campaign 1                Makes server 1 start an election.
 *   elect 1                   Runs `campaign 1`, and then `stabilize`.
 *   tick 1 30                 Advances server 1 by 30 ticks.
 *   tick all 5                Advances all running servers by 5 ticks, with `stabilize` after each.
 *   heartbeat 1               Gives server 1 a heartbeat tick without advancing the trace clock.
 *   propose 1 3               Proposes a batch of three records on server 1.
 *   deliver 1->2              Delivers the oldest pending message from server 1 to server 2.
 *   deliver 1->2 all          Delivers all pending messages on that link.
 *   drop 1->2                 Drops the oldest message on that link.
 *   repeat 1->2               Delivers the oldest message, and leaves a duplicate pending.
 *   swap 1->2                 Moves the newest message to the front of the queue.
 *   save 1->2                 Removes the oldest message, and saves it for `replay`.
 *   replay                    Delivers all saved messages.
 *   stabilize                 Delivers messages until none is pending.
 *   stabilize 1 2             Does the same, but only between servers 1 and 2.
 *   hold 2                    Keeps the log writes of server 2 from completing.
 *   release 2                 Completes all held log writes, and stops holding them.
 *   release 2 1               Completes only the oldest held log write.
 *   hold-term 2               Keeps server 2's writes of its term and vote from completing.
 *   release-term 2            Completes those writes, and stops holding them.
 *   fill 2                    Fills the disk of server 2, which holds its log writes.
 *   free 2                    Frees space on that disk, and completes the held log writes.
 *   crash 2                   Crashes server 2.
 *   restart 2                 Restarts server 2.
 *   cut 2                     Makes `stabilize` drop all messages to and from server 2.
 *   heal                      Undoes every `cut`.
 *   lost 1 2                  Notifies server 1 that its entries for server 2 may be lost.
 *   disconnect 2 1            Notifies server 2 that its connection to server 1 has closed.
 *   members 1 1,2+3           Asks leader 1 to change to voters 1 and 2, with learner 3.
 *   transfer 1 2              Asks leader 1 to transfer leadership to server 2.
 *   read 1 7                  Starts a ReadIndex request with id 7 on server 1.
 *   retain 1 (3,0)            Moves the log start of server 1 to (3,0), as retention would.
 *   compact 1 (3,0)           Removes server 1's batches up to (3,0), as compaction would.
 *   report 2 (1,0)^1          Reports (1,0)^1 to server 2 as durable, even if it is not.
 *   log 1                     Prints the log of server 1.
 *   state 1                   Prints the Raft state of server 1.
 */
import { invariant } from '../../src/base/invariant.ts';
import { nodeId } from '../../src/model/ids.ts';
import { ORIGIN } from '../../src/model/log-position.ts';
import { configurationFrom, logFrom, pointFrom, positionFrom } from './raft-logs.ts';
import { showEffect, showLog, showMessage, showState } from './raft-print.ts';
import { RaftWorld, voters, type Packet } from './raft-world.ts';

export class RaftScript {
  private lines: string[] = [];
  private isQuiet = false;
  private saved: Packet[] = [];
  private world: RaftWorld | undefined;
  private readonly cut = new Set<number>();

  /**
   * Runs the commands in the golden file `text`. Returns the same text with each expected output
   * replaced by the actual output.
   */
  rewrite(text: string): string {
    const blocks = text.trimEnd().split(/\n\n+/);
    return `${blocks.map((block) => this.rewriteBlock(block)).join('\n\n')}\n`;
  }

  private rewriteBlock(block: string): string {
    const commands = block.split(/^----$/m)[0]!.trimEnd();
    const wanted = commands.split('\n').filter((line) => !line.startsWith('#'));
    if (wanted.length === 0) return block;
    this.lines = [];
    this.isQuiet = false;
    for (const command of wanted) this.run(command);
    if (this.isQuiet) return commands;
    return `${commands}\n----\n${this.lines.length === 0 ? 'nothing' : this.lines.join('\n')}`;
  }

  private run(command: string): void {
    const [verb, ...words] = command.split(' ');
    if (verb === 'cluster') return this.cluster(words[0]!, command);
    if (verb === 'server') return this.server(Number(words[0]), command);
    if (['deliver', 'drop', 'repeat', 'swap', 'save'].includes(verb!))
      return this.link(verb!, words);
    if (verb === 'stabilize') return this.stabilize(words.map(Number));
    if (verb === 'quiet') {
      this.isQuiet = true;
      return;
    }
    if (verb === 'replay') {
      for (const packet of this.saved.splice(0)) this.world!.deliver(packet);
      return;
    }
    if (verb === 'heal') return this.cut.clear();
    const [first, second] = words.map(Number);
    if (words[0] === 'all') return this.tickAll(second!);
    this.runOn(verb!, first!, words[1]);
  }

  private runOn(verb: string, id: number, argument: string | undefined): void {
    const world = this.world!;
    const count = argument === undefined ? undefined : Number(argument);
    const actions: Record<string, () => unknown> = {
      elect: () => {
        world.step(id, { kind: 'campaign-requested' });
        this.stabilize([]);
      },
      campaign: () => world.step(id, { kind: 'campaign-requested' }),
      tick: () => world.tick(id, count ?? 1),
      heartbeat: () => world.heartbeat(id),
      propose: () => world.propose(id, count ?? 1),
      hold: () => world.hold(id),
      release: () => world.release(id, count),
      fill: () => world.fill(id),
      free: () => world.free(id),
      'hold-term': () => (world.server(id).isHardStateHeld = true),
      'release-term': () => world.releaseHardState(id),
      crash: () => world.crash(id),
      restart: () => world.restart(id),
      cut: () => this.cut.add(id),
      disconnect: () => world.step(id, { kind: 'peer-disconnected', peer: nodeId(count!) }),
      lost: () => world.step(id, { kind: 'entries-lost', peer: nodeId(count!) }),
      members: () => this.changeMembership(id, argument!),
      transfer: () => world.step(id, { kind: 'transfer-requested', to: nodeId(count!) }),
      read: () => world.step(id, { kind: 'read-requested', id: count! }),
      retain: () => world.moveBase(id, positionFrom(argument!)),
      compact: () => world.server(id).disk.compact(ORIGIN, positionFrom(argument!)),
      report: () => {
        world.step(id, { kind: 'persisted', ...pointFrom(argument!) });
      },
      log: () => this.lines.push(`${id}: ${showLog(world.server(id).disk.memory)}`),
      state: () => this.lines.push(`${id}: ${showState(world.raft(id))}`),
    };
    const action = actions[verb];
    invariant(action !== undefined, `"${verb}" is a command`);
    action();
  }

  private cluster(size: string, command: string): void {
    const configuration = size.startsWith('voters=')
      ? configurationFrom(size.slice('voters='.length))
      : voters(...Array.from({ length: Number(size) }, (_, i) => i + 1));
    const { oldVoters = [], learners } = configuration;
    const ids = [...configuration.voters, ...oldVoters, ...learners].map((one) => one.nodeId);
    this.cut.clear();
    const servers = Number(/servers=(\d+)/.exec(command)?.[1] ?? Math.max(...ids));
    const appendBytesMax = Number(/append=(\d+)/.exec(command)?.[1] ?? 1_000_000);
    const inflightBytesMax = Number(/window=(\d+)/.exec(command)?.[1] ?? 1_000_000);
    this.world = new RaftWorld({
      servers,
      configuration,
      raft: { appendBytesMax, inflightBytesMax },
      onTrace: (id, event) => this.print(id, event.text),
      onEffect: (id, effect) => {
        const shown = showEffect(effect);
        if (shown !== undefined) this.print(id, shown);
      },
      onPost: ({ from, to, message }) => this.print(`${from} -> ${to}`, showMessage(message)),
    });
  }

  private server(id: number, command: string): void {
    const option = (name: string): string | undefined =>
      new RegExp(`${name}=([^=]*?)(?: [a-z]+=|$)`).exec(command)?.[1];
    const { configuration } = this.world!.raft(id);
    const base = { ...pointFrom(option('base') ?? '(0,0)^0'), configuration };
    const vote = option('vote');
    this.world!.boot(id, {
      term: Number(option('term') ?? 0),
      ...(vote === undefined ? {} : { votedFor: Number(vote) }),
      log: logFrom(base, option('log') ?? ''),
    });
  }

  private changeMembership(id: number, text: string): void {
    const membership = configurationFrom(text);
    const blocker = this.world!.raft(id).membershipBlocker(membership);
    if (blocker === undefined) this.world!.changeMembership(id, membership);
    else this.print(id, `members ${text}: refused, ${blocker}`);
  }

  private link(verb: string, [name, count]: string[]): void {
    const world = this.world!;
    const [from, to] = name!.split('->').map(Number);
    const isOnLink = (packet: Packet): boolean => packet.from === from && packet.to === to;
    const packets = world.takePackets(isOnLink);
    invariant(packets.length > 0, `there is a message ${name}`);
    if (verb === 'swap') packets.unshift(packets.pop()!);
    else {
      const taken = packets.splice(0, count === 'all' ? packets.length : 1);
      if (verb === 'repeat') packets.unshift(...taken);
      if (verb === 'save') this.saved.push(...taken);
      else if (verb !== 'drop') for (const packet of taken) world.deliver(packet);
    }
    world.pool.unshift(...packets);
  }

  private stabilize(ids: readonly number[]): void {
    const world = this.world!;
    world.takePackets(({ from, to }) => this.cut.has(from) || this.cut.has(to));
    world.stabilize((packet) => {
      if (this.cut.has(packet.from) || this.cut.has(packet.to)) return false;
      return ids.length === 0 || (ids.includes(packet.from) && ids.includes(packet.to));
    });
    world.takePackets(({ from, to }) => this.cut.has(from) || this.cut.has(to));
  }

  private tickAll(count: number): void {
    const world = this.world!;
    for (let i = 0; i < count; i += 1) {
      world.ticks += 1;
      for (const { id, raft } of world.servers.values()) {
        const isHeartbeatDue = world.ticks % 5 === 0;
        if (raft !== undefined) world.step(id, { kind: 'tick', isHeartbeatDue });
      }
      this.stabilize([]);
    }
  }

  private print(who: number | string, text: string): void {
    const time = `${this.world?.ticks ?? 0}`.padStart(4);
    this.lines.push(`[${time}] ${`${who}`.padEnd(6)} ${text}`);
  }
}
