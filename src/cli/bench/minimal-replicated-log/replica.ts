/**
 * One process of the baseline pipeline, forked by pipeline.ts. A follower verifies, appends and
 * acknowledges frames. The leader also forwards them, and acknowledges to the client once a
 * majority has written the frame. There are no terms, offsets, indexes or retries, so this measures
 * only the cost of moving the bytes.
 */
import { connect, createServer, type AddressInfo } from 'node:net';
import { WebSocketServer } from 'ws';
import { installNatives } from '../../../nodejs/natives.ts';
import { AppendFile, type Durability } from './append-file.ts';
import { encodeCount, majorityCount, onCounts } from './cumulative-acks.ts';
import { FrameSplitter } from './frame-splitter.ts';

export interface ReplicaSetup {
  readonly path: string;
  readonly durability: Durability;
  readonly leg: ClientTransport;
  /**
   * The ports to which the leader forwards frames. Empty if this process is a follower or the only
   * replica.
   */
  readonly followerPorts: readonly number[];
}

export type ClientTransport = 'tcp' | 'ws';

export type ReplicaCommand = ReplicaSetup | 'measure' | 'report';

export type ReplicaReport =
  | { readonly kind: 'listening'; readonly port: number }
  | { readonly kind: 'measured'; readonly cpuMicros: number };

/**
 * Returns the handler for received bytes. `committed` is called whenever a majority of the replicas
 * has written more frames.
 */
function makeReplica(
  order: ReplicaSetup,
  committed: (count: number) => void,
): (chunk: Buffer) => void {
  const counts = [0, ...order.followerPorts.map(() => 0)];
  let last = 0;
  const reached = (replica: number, count: number): void => {
    counts[replica] = count;
    const majority = majorityCount(counts);
    if (majority === last) return;
    last = majority;
    committed(majority);
  };
  const file = new AppendFile(order.path, order.durability, (count) => reached(0, count));
  const followers = order.followerPorts.map((port, index) => {
    const socket = connect({ port, host: '127.0.0.1', noDelay: true });
    onCounts(socket, (count) => reached(index + 1, count));
    return socket;
  });
  const splitter = new FrameSplitter();
  return (chunk) => {
    const run = splitter.push(chunk);
    if (run === undefined) return;
    for (const follower of followers) {
      // Use one system call for everything forwarded in this turn of the event loop.
      if (follower.writableCorked === 0) {
        follower.cork();
        process.nextTick(() => follower.uncork());
      }
      for (const part of run.chunks) follower.write(part);
    }
    file.append(run);
  };
}

function listenTcp(order: ReplicaSetup, listening: (port: number) => void): void {
  const server = createServer({ noDelay: true }, (socket) => {
    socket.on(
      'data',
      makeReplica(order, (count) => socket.write(encodeCount(count))),
    );
  });
  server.listen(0, '127.0.0.1', () => listening((server.address() as AddressInfo).port));
}

function listenWebSocket(order: ReplicaSetup, listening: (port: number) => void): void {
  const server = new WebSocketServer({ port: 0, host: '127.0.0.1', perMessageDeflate: false });
  server.on('connection', (socket) => {
    const receive = makeReplica(order, (count) => socket.send(encodeCount(count)));
    socket.on('message', (message) => receive(message as Buffer));
  });
  server.on('listening', () => listening((server.address() as AddressInfo).port));
}

function report(message: ReplicaReport): void {
  process.send?.(message);
}

process.on('uncaughtException', (error) => {
  process.stderr.write(`The baseline pipeline failed: ${error.message}\n`);
  process.exit(1);
});
// The channel closes when the parent exits, even if the parent is killed.
process.on('disconnect', () => process.exit(0));
let cpuAtStart = process.cpuUsage();
process.on('message', (command: ReplicaCommand) => {
  if (command === 'measure') {
    cpuAtStart = process.cpuUsage();
  } else if (command === 'report') {
    const cpu = process.cpuUsage(cpuAtStart);
    report({ kind: 'measured', cpuMicros: cpu.user + cpu.system });
  } else {
    const listening = (port: number): void => report({ kind: 'listening', port });
    const listen = command.leg === 'ws' ? listenWebSocket : listenTcp;
    installNatives();
    listen(command, listening);
  }
});
