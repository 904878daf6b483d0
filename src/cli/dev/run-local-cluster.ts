/** `flotilla dev` runs a local cluster of real broker processes until the command exits. */
import { resolve } from 'node:path';
import { NodeDisk } from '../../nodejs/node-disk.ts';
import { CliError } from '../cli-error.ts';
import { withCommandName } from '../output/command-name.ts';
import { shellOf } from '../output/platform-shell-commands.ts';
import { writeOutput } from '../output/stdout.ts';
import { printJson, printStep, type FormatOption } from '../output-options.ts';
import { renderBanner } from './startup-banner.ts';
import {
  DATA_DIRECTORY_DEFAULT,
  HTTP_PORT_DEFAULT,
  KAFKA_PORT_DISTANCE,
  makeCluster,
  PEER_PORT_DISTANCE,
  readCluster,
  writeCluster,
  type DevCluster,
} from './broker-list-file.ts';
import {
  controlPath,
  sendControlRequest,
  serveControl,
  type ControlRequest,
} from './control-socket.ts';
import { DevBrokers } from './dev-brokers.ts';
import { assertPortsFree } from '../assert-ports-free.ts';
import { DEV_HOST, makeDataDirectory, nodeOf, shortPath, type DevLayout } from './layout.ts';
import {
  readRunningDev,
  refuseForeignFile,
  removeRunningDev,
  writeRunningDev,
} from './discovery-file.ts';
import { readUserSettings } from './broker-settings.ts';
import type { DiskFault } from '../../platform/disk.ts';

export interface DevOptions extends FormatOption {
  readonly brokers?: number;
  readonly data: string;
  readonly config?: string;
  readonly httpPort?: number;
  readonly peerPort?: number;
  readonly kafkaPort?: number;
  readonly verbose?: boolean;
}

const BROKERS_DEFAULT = 3;
const PORT_MAX = 65_535;

export async function runDev(options: DevOptions, interrupted: AbortSignal): Promise<void> {
  if (options.data.trim() === '')
    throw new CliError('--data is empty.', 'name a directory, or leave the option out.');
  const directory = resolve(options.data);
  const dataOption =
    directory === resolve(DATA_DIRECTORY_DEFAULT) ? '' : ` --data ${shellOf().path(directory)}`;
  readUserSettings(options.config);
  makeDataDirectory(directory);
  refuseForeignFile(directory);
  const lock = await lockDirectory(directory);
  try {
    const known = loadCluster(directory, options);
    const ports = clientPorts(known, options);
    const cluster = { ...known, ...ports };
    const layout: DevLayout = { directory, ...ports };
    checkPortRange(layout, cluster);
    checkDuplicatePorts(wantedPorts(layout, cluster));
    await assertPortsFree(
      DEV_HOST,
      wantedPorts(layout, cluster).map(({ port, use, option }) => {
        return { port, use, remedy: `choose other ports with: npx flotilla dev ${option} PORT` };
      }),
    );
    // Save the cluster definition only after the port check. Otherwise a failed first run would
    // permanently record ports that are already in use.
    writeCluster(directory, cluster);
    const brokers = new DevBrokers({
      layout,
      cluster,
      isVerbose: options.verbose === true,
      logOutput: options.format === 'json' ? process.stderr : process.stdout,
      configFile: options.config,
      printNotice: (line) => void printStep(options, line).catch(() => undefined),
      dataOption,
    });
    try {
      await serve(brokers, { directory, dataOption, interrupted, format: options.format });
    } finally {
      removeRunningDev(directory);
      await brokers.stop();
    }
  } finally {
    await lock.release();
  }
}

interface Setting extends FormatOption {
  readonly directory: string;
  readonly dataOption: string;
  readonly interrupted: AbortSignal;
}

async function serve(brokers: DevBrokers, setting: Setting): Promise<void> {
  const { directory, dataOption, interrupted } = setting;
  const path = controlPath(directory);
  // Write the brokers' addresses to the data directory before starting the brokers. A script may
  // run a command that needs the addresses as soon as a broker reports that it is ready.
  writeRunningDev(directory, {
    pid: process.pid,
    controlPath: path,
    brokers: brokers.nodes.map(({ nodeId, url }) => ({ nodeId, url })),
  });
  await brokers.start();
  const topics = await brokers.untilReady(interrupted);
  if (interrupted.aborted) return;
  const control = await serveControl(path, (nodeId, command) => brokers[command](nodeId));
  try {
    const banner = {
      brokers: brokers.nodes.map((node) => ({
        nodeId: node.nodeId,
        pid: brokers.pidOf(node.nodeId),
        url: node.url,
        peerPort: node.peerPort,
        kafkaPort: node.kafkaPort,
        logPath: shortPath(node.logPath),
      })),
      topics,
      secondsToReady: performance.now() / 1000,
      dataDirectory: directory,
      brokerOption: dataOption === '' ? '' : ` --broker ${urlsOf(brokers)}`,
      dataOption,
    };
    if (setting.format === 'text') await writeOutput(withCommandName(renderBanner(banner)));
    await printJson(setting, { directory, brokers: banner.brokers });
    await untilAborted(interrupted);
    await printStep(setting, '\nStopping all brokers.');
  } finally {
    control.close();
  }
}

function urlsOf(brokers: DevBrokers): string {
  return brokers.nodes.map((node) => node.url).join(',');
}

async function lockDirectory(directory: string): Promise<{ release(): Promise<void> }> {
  try {
    return await new NodeDisk().lock(`${directory}/dev.lock`);
  } catch (error) {
    const { kind, doubtfulPid: pid } = error as DiskFault;
    if (kind !== 'locked') throw error;
    if (pid !== undefined) {
      throw new CliError(
        `Process ${pid} seems to be using the data directory ${directory}.`,
        `if it is not a "flotilla dev", remove the directory ${shellOf().path(`${directory}/dev.lock`)} and try again.`,
      );
    }
    throw new CliError(
      `Another "flotilla dev" is using the data directory ${directory}.`,
      'stop it with Ctrl-C in its terminal, or choose another directory and ports with: npx flotilla dev --data DIRECTORY --http-port 8181',
    );
  }
}

/**
 * Loads the directory's cluster definition, or creates a new one. The number of brokers and their
 * peer ports cannot change later, so conflicting options are rejected.
 */
function loadCluster(directory: string, options: DevOptions): DevCluster {
  const known = readCluster(directory);
  if (known === undefined) {
    const peerPort =
      options.peerPort ?? (options.httpPort ?? HTTP_PORT_DEFAULT) + PEER_PORT_DISTANCE;
    return makeCluster(options.brokers ?? BROKERS_DEFAULT, peerPort);
  }
  const { brokers } = known;
  if (options.brokers !== undefined && options.brokers !== brokers.length) {
    throw new CliError(
      `${directory} has a cluster of ${brokers.length}; changing the number to ${options.brokers} is not supported yet.`,
      'omit --brokers, or choose another directory with --data.',
    );
  }
  if (options.peerPort !== undefined && options.peerPort !== brokers[0]!.peerPort) {
    throw new CliError(
      `The brokers in ${directory} were formatted with peer ports starting at ${brokers[0]!.peerPort}.`,
      'omit --peer-port, or choose another directory with --data.',
    );
  }
  return known;
}

/** The ports of the last start, unless the options name others. */
function clientPorts(last: DevCluster, options: DevOptions): Omit<DevLayout, 'directory'> {
  const httpPort = options.httpPort ?? last.httpPort ?? HTTP_PORT_DEFAULT;
  const lastKafkaPort = httpPort === last.httpPort ? last.kafkaPort : undefined;
  const kafkaPort = options.kafkaPort ?? lastKafkaPort ?? httpPort + KAFKA_PORT_DISTANCE;
  return { httpPort, kafkaPort };
}

interface WantedPort {
  readonly port: number;
  readonly use: string;
  /** The command-line option that changes this port. */
  readonly option: string;
  /** True if the port cannot change once the directory is formatted. */
  readonly isFixed?: boolean;
}

function wantedPorts(layout: DevLayout, cluster: DevCluster): WantedPort[] {
  return cluster.brokers.flatMap((broker) => {
    const { httpPort, peerPort, kafkaPort, nodeId } = nodeOf(layout, broker);
    return [
      { port: httpPort, use: `clients of broker ${nodeId}`, option: '--http-port' },
      {
        port: peerPort,
        use: `the peers of broker ${nodeId}`,
        option: '--data DIRECTORY --peer-port',
        isFixed: true,
      },
      { port: kafkaPort, use: `the Kafka clients of broker ${nodeId}`, option: '--kafka-port' },
    ];
  });
}

function checkPortRange(layout: DevLayout, cluster: DevCluster): void {
  const tooHigh = wantedPorts(layout, cluster).find(({ port }) => port > PORT_MAX);
  if (tooHigh === undefined) return;
  throw new CliError(
    `Port ${tooHigh.port}, for ${tooHigh.use}, is above ${PORT_MAX}, the highest possible port.`,
    `choose lower ones with: npx flotilla dev ${tooHigh.option} PORT`,
  );
}

/**
 * Rejects a port that is assigned twice. The check for free ports would miss this, and the second
 * broker to bind the port would fail.
 */
function checkDuplicatePorts(wanted: readonly WantedPort[]): void {
  const ports = wanted.map(({ port }) => port);
  const second = wanted.find(({ port }, at) => ports.indexOf(port) < at);
  if (second === undefined) return;
  const first = wanted[ports.indexOf(second.port)]!;
  // The inter-broker ports are fixed when the data directory is formatted, so suggest changing the
  // other port.
  const movable = first.isFixed ? second : first;
  throw new CliError(
    `Port ${second.port} is assigned twice, for ${first.use} and for ${second.use}.`,
    `choose others with: npx flotilla dev ${movable.option} PORT`,
  );
}

async function untilAborted(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return;
  // This timer keeps the process alive after all child processes have exited. An abort listener
  // alone would not do that.
  const hold = setInterval(() => undefined, 1 << 30);
  await new Promise<void>((done) => signal.addEventListener('abort', () => done(), { once: true }));
  clearInterval(hold);
}

/** Asks the `flotilla dev` that runs on `data` to restart or kill a broker. */
export async function controlBroker(data: string, request: ControlRequest): Promise<string> {
  const directory = resolve(data);
  const running = readRunningDev(directory);
  if (running === undefined) {
    throw new CliError(
      `No "flotilla dev" is running on ${directory}.`,
      'start one with: npx flotilla dev',
    );
  }
  return await sendControlRequest(running.controlPath, request);
}
