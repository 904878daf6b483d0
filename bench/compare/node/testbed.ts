/** Adds NATS and the Node clients to the running clusters of Flotilla and Kafka. */
import { join } from 'node:path';
import { unlessInterrupted } from '../../../src/cli/shutdown-signals.ts';
import { builtCommand } from '../../../test/support/built-command.ts';
import { libraryRoot } from '../../peers/install.ts';
import type { Side } from '../results.ts';
import { CpuSnapshot } from '../processes.ts';
import type { ProcessTestbed } from '../testbed.ts';
import { startNats, type NatsCluster } from '../../systems/nats.ts';
import { timeBareWrites } from './bare-writes.ts';
import type { NodeTestbed } from './comparison.ts';
import type { Job } from './driver.ts';
import { LoadProcess } from './load-process.ts';
import { secondsOf, type NodeFigures, type NodeLoad, type Server, type Stack } from './plan.ts';

export class NodeProcesses implements NodeTestbed {
  private readonly testbed: ProcessTestbed;
  private readonly nats = new Map<Server, NatsCluster>();
  private readonly clients = new Map<string, LoadProcess>();
  private streamCount = 0;

  constructor(testbed: ProcessTestbed) {
    this.testbed = testbed;
  }

  async start(stacks: readonly Stack[]): Promise<void> {
    const { directory, cloud } = this.testbed.parts;
    for (const { server } of stacks) {
      if (server !== 'nats' && server !== 'nats-synced') continue;
      this.nats.set(server, await startNats({ directory, wrapper: cloud?.wrapper ?? [] }, server));
    }
  }

  async createTopic(stack: Stack, load: NodeLoad): Promise<string> {
    let topic = `stream${(this.streamCount += 1)}`;
    if (stack.library === 'nats') await this.run(stack, 'create', topic);
    else {
      topic = await this.testbed.createTopic(sideOf(stack), {
        partitions: load === 'latency' ? 1 : 12,
        ...(stack.server === 'kafka-synced' && { flush: 1 }),
      });
    }
    if (load !== 'consume') return topic;
    await this.run(stack, 'fill', topic);
    await this.testbed.flushFileSystem();
    return topic;
  }

  async deleteTopic(stack: Stack, topic: string): Promise<void> {
    if (stack.library !== 'nats') return this.testbed.deleteTopic(sideOf(stack), topic);
    await this.run(stack, 'delete', topic);
    await this.testbed.flushFileSystem();
  }

  async run(stack: Stack, command: Job['command'], topic: string): Promise<NodeFigures> {
    const { settings, clusters, cloud, signal } = this.testbed.parts;
    const { library, server } = stack;
    const build = server === 'ours' ? settings.build : settings.against;
    const from =
      library === 'flotilla'
        ? join(build ?? (await builtCommand()), '../../../package.json')
        : libraryRoot(library);
    const { urls, servers: addresses } = clusters[sideOf(stack)];
    const servers = [...(this.nats.get(server)?.servers ?? urls ?? addresses.split(','))];
    const key = `${library} ${from}`;
    const client = this.clients.get(key) ?? new LoadProcess(cloud?.wrapper ?? []);
    this.clients.set(key, client);
    const measureMs = Math.round(secondsOf(command, settings.seconds) * 1000);
    const pids = (this.nats.get(server) ?? clusters[sideOf(stack)]).pids();
    const beforeMs = new CpuSnapshot().of(pids);
    const figures = await unlessInterrupted(
      client.run({ command, library, from, servers, topic, measureMs }),
      signal,
    );
    const usedMs = new CpuSnapshot().of(pids) - beforeMs;
    return figures.records
      ? { ...figures, serversMicros: (usedMs * 1000) / figures.records }
      : figures;
  }

  timeBareWrites(): Promise<NodeFigures> {
    const { directory, settings } = this.testbed.parts;
    return timeBareWrites(directory, secondsOf('latency', settings.seconds) * 1000);
  }

  async stop(): Promise<void> {
    for (const client of this.clients.values()) client[Symbol.dispose]();
    for (const cluster of this.nats.values()) await cluster[Symbol.asyncDispose]();
  }
}

function sideOf({ server }: Stack): Side {
  return server === 'ours' ? 'ours' : 'theirs';
}
