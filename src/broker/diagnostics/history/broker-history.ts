/**
 * This broker's event history. Group events go to separate files, so that clients that rejoin
 * constantly cannot push out partition events.
 */
import type { HistoryEvent } from '../../../api/views/history.ts';
import type { GroupEvent } from '../../../features/groups/state/coordinator-result.ts';
import type { Replica } from '../../../partition/replica.ts';
import type { ReplicaWatcher } from '../../../partition/replica-options.ts';
import {
  EventFiles,
  GROUP_HISTORY,
  HISTORY,
  type EventFilesModules,
} from '../../../storage/event-files.ts';
import { encodeEvent } from './history-event-codec.ts';
import { HistoryReader } from './history-reader.ts';
import { ReplicaEventRecorder } from './replica-event-recorder.ts';

export interface BrokerHistoryModules extends EventFilesModules {
  readonly watcher?: ReplicaWatcher<Replica> | undefined;
}

export class BrokerHistory {
  readonly partitions: EventFiles;
  readonly groups: EventFiles;
  readonly replicas: ReplicaEventRecorder;
  readonly reader: HistoryReader;
  private readonly modules: BrokerHistoryModules;

  constructor(directory: string, modules: BrokerHistoryModules) {
    this.modules = modules;
    this.partitions = new EventFiles({ directory, name: HISTORY }, modules);
    this.groups = new EventFiles({ directory, name: GROUP_HISTORY }, modules);
    this.reader = new HistoryReader(this);
    const { clock, watcher: next } = modules;
    this.replicas = new ReplicaEventRecorder({ clock, files: this.partitions, next });
  }

  /** Records an event that concerns the whole broker. */
  record(kind: 'broker-started' | 'broker-stopping'): void {
    this.partitions.add(encodeEvent({ atMs: this.now(), kind }));
  }

  rememberGroup(event: GroupEvent): void {
    this.groups.add(encodeEvent({ atMs: this.now(), ...fieldsOf(event) }));
  }

  /** Flushes pending events. */
  async close(): Promise<void> {
    await Promise.all([this.partitions.close(), this.groups.close()]);
  }

  private now(): number {
    return Math.floor(this.modules.clock.now());
  }
}

function fieldsOf(event: GroupEvent): Omit<HistoryEvent, 'atMs'> {
  if (event.kind === 'member-removed') {
    const { why: reason, ...fields } = event;
    return { ...fields, reason };
  }
  if (event.kind !== 'offsets-expire-soon') return event;
  const { atMs: expireAtMs, ...fields } = event;
  return { ...fields, expireAtMs };
}
