/** Reads without a group, with the reader of the HTTP API. Each of its lines becomes a frame. */
import { invalidRequest } from '../gateway/http/response-builders.ts';
import type { ReadOptions } from '../gateway/http/topics/parse-request.ts';
import { type ReadModules, TopicReader } from '../gateway/http/topics/read-records.ts';
import type { Role, RoleHost } from './role.ts';

export class Reader implements Role {
  readonly heldBytes = 0;
  readonly isFull = false;
  private readonly host: RoleHost;
  private readonly reader: TopicReader;

  constructor(host: RoleHost, topic: string, options: ReadOptions, modules: ReadModules) {
    this.host = host;
    this.reader = new TopicReader(host.call, topic, options, modules, {
      sendsEvents: false,
      isResumed: false,
      send: (text, authorize) => this.send(text, authorize),
    });
  }

  /** Resolves at the end of a read with `until`. */
  async run(): Promise<void> {
    try {
      await this.reader.open();
      await this.reader.run();
    } finally {
      this.reader.close();
    }
  }

  frame(): void {
    throw invalidRequest(
      'A socket with "since" only reads; to write, open one without parameters, and to commit offsets, one with "group".',
    );
  }

  /** The socket aborts the call, which ends the read. */
  async finish(): Promise<void> {}

  abort(): void {}

  private async send(text: string, authorize: () => void): Promise<void> {
    const { host } = this;
    const { quota, signal } = host.call;
    await quota.throttleChunk(Buffer.byteLength(text), authorize);
    signal.throwIfAborted();
    if (text !== '') host.send(text.slice(0, -1).split('\n'));
    while (!host.hasRoom && !signal.aborted) await host.roomChanged();
  }
}
