/** Reads without a group, with the reader of the HTTP API. Each of its lines becomes a frame. */
import { invalidRequest } from '../gateway/http/response-builders.ts';
import { TopicReader } from '../gateway/http/topics/read-records.ts';
import type { ReaderRequest } from './requests.ts';
import type { Role, RoleHost } from './role.ts';

export class Reader implements Role {
  private readonly host: RoleHost;
  private readonly reader: TopicReader;

  constructor(host: RoleHost, { topic, options, sendsPositions }: ReaderRequest) {
    this.host = host;
    this.reader = new TopicReader(host.call, topic, options, host.modules, {
      format: sendsPositions ? 'positions' : 'lines',
      isResumed: false,
      send: (text, authorize) => host.sendRecords(text, authorize).then(() => this.untilRoom()),
    });
  }

  /** Resolves at the end of a read with `until`. The socket ends others by aborting its call. */
  async run(opened: () => void): Promise<void> {
    try {
      await this.reader.open();
      opened();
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

  private async untilRoom(): Promise<void> {
    const { host } = this;
    while (!host.hasRoom && !host.call.signal.aborted) await host.roomChanged();
  }
}
