/** The votes, the reserve and the table of leaders, as a shard on another thread has them. The host keeps the real ones. */
import type { NodeId } from '../../model/ids.ts';
import type { HardState } from '../../model/log-entry.ts';
import type { PartitionKey } from '../../model/topic-partition.ts';
import { DiskFault, type Disk } from '../../platform/disk.ts';
import type { Votes } from '../../storage/hard-state.ts';
import { RemedyDisk } from '../../storage/remedy-disk.ts';
import { lacksRoom, type ReservedRoom } from '../../storage/room.ts';
import { LeadershipTable, type Leadership } from '../leadership-table.ts';
import type { Remote } from './line.ts';
import type { CallsToHost } from './shard-calls.ts';

type ToHost = Remote<CallsToHost>;

/** Has the partitions that are open in this shard. Only this shard writes those. */
export class RemoteVotes implements Votes {
  private readonly host: ToHost;
  private readonly states = new Map<PartitionKey, HardState>();

  constructor(host: ToHost) {
    this.host = host;
  }

  /** What the host has when the replica opens; undefined when it closes. */
  know(key: PartitionKey, hardState: HardState | undefined): void {
    if (hardState === undefined) this.states.delete(key);
    else this.states.set(key, hardState);
  }

  read(key: PartitionKey): HardState | undefined {
    return this.states.get(key);
  }

  write(key: PartitionKey, hardState: HardState): Promise<void> {
    this.states.set(key, hardState);
    return this.host.ask('vote', key, hardState);
  }
}

/** See storage/reserve.ts. */
export class RemoteReserve implements ReservedRoom {
  readonly remedies: Disk;
  obstacle: string | undefined;
  private readonly host: ToHost;

  constructor(host: ToHost, disk: Disk) {
    this.host = host;
    this.remedies = new RemedyDisk(disk, this);
  }

  get isFull(): boolean {
    return this.obstacle !== undefined;
  }

  refusal(path: string): DiskFault {
    return new DiskFault('no-space', path, 'the room that is left is for what frees some');
  }

  async lends(bytes: number): Promise<boolean> {
    return !this.isFull || this.host.ask('lends', bytes);
  }

  async spend<T>(step: () => Promise<T>): Promise<T> {
    try {
      return await step();
    } catch (error) {
      if (!lacksRoom(error)) throw error;
      await this.giveUp();
      return step();
    }
  }

  /** The host says that the disk is full before it answers. */
  giveUp(): Promise<void> {
    return this.host.ask('giveUpReserve');
  }
}

/** Has what the replicas of this shard know, and tells the host. */
export class RemoteLeadership extends LeadershipTable {
  private readonly host: ToHost;

  constructor(host: ToHost) {
    super();
    this.host = host;
  }

  override learn(row: Leadership): boolean {
    this.host.tell('learn', row);
    return super.learn(row);
  }

  override disown(key: PartitionKey, leader: NodeId): void {
    this.host.tell('disown', key, leader);
    super.disown(key, leader);
  }
}
