/**
 * Derives the configurations of the brokers that `--brokers N` starts. The user configures only the
 * first broker, and the others get their own ports and data directories.
 */
import { join } from 'node:path';
import { listenersOf } from '../../config/listeners.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { CliError } from '../cli-error.ts';
import { localDirectory } from './options.ts';

export interface Layout {
  readonly brokers: number;
  readonly portStep: number;
  /** The rack of all brokers on this machine, unless `broker.rack` is set. */
  readonly rack: string;
}

export interface BoundAddress {
  readonly host: string;
  readonly port: number;
  /**
   * The purpose of the address, such as `the peer listener of local broker 2`. It is shown in error
   * messages.
   */
  readonly use: string;
}

const PORT_MAX = 65_535;
const TRAILING_PORT = /\d+$/;

/** Throws if a port is 0, is too high, or would be used by two brokers. */
export function localConfigs(first: BrokerConfig, layout: Layout): BrokerConfig[] {
  const rejected = boundAddresses([first]).find(({ port }) => port === 0);
  if (rejected !== undefined) {
    throw new CliError(
      `--brokers needs fixed ports, but ${rejected.use} has port 0.`,
      'configure a port for it.',
    );
  }
  const configs = Array.from({ length: layout.brokers }, (_, at) => configAt(first, layout, at));
  rejectSharedPorts(configs);
  return configs;
}

export function boundAddresses(configs: readonly BrokerConfig[]): BoundAddress[] {
  return configs.flatMap((config, at) => {
    const peer = { name: 'peer', host: config.peerHost, port: config.peerPort };
    const listeners = [peer, ...listenersOf(config, 'http'), ...listenersOf(config, 'kafka')];
    return listeners.map(({ name, host, port }) => {
      return { host, port, use: `the ${name} listener of local broker ${at + 1}` };
    });
  });
}

function configAt(first: BrokerConfig, { portStep, rack }: Layout, at: number): BrokerConfig {
  const labelled = {
    ...first,
    brokerRack: first.brokerRack ?? rack,
    origins: {
      ...first.origins,
      'broker.rack': first.brokerRack === undefined ? '--brokers' : first.origins['broker.rack'],
    },
  };
  if (at === 0) return labelled;
  const shift = (port: number): number => {
    const shifted = port + at * portStep;
    if (shifted <= PORT_MAX) return shifted;
    throw new CliError(
      `Local broker ${at + 1} would need port ${shifted}, but the highest port is ${PORT_MAX}.`,
      'configure lower ports, or choose a smaller --port-step.',
    );
  };
  const shiftIfSet = (port: number | undefined) => (port === undefined ? undefined : shift(port));
  const shiftAll = (listeners: readonly string[]): string[] =>
    listeners.map((one) => one.replace(TRAILING_PORT, (port) => String(shift(Number(port)))));
  return {
    ...labelled,
    origins: { ...labelled.origins, 'node.id': 'default', 'data.dir': '--brokers' },
    nodeId: undefined,
    dataDir: join(localDirectory(first.dataDir), String(at + 1)),
    peerPort: shift(first.peerPort),
    httpPort: shift(first.httpPort),
    kafkaPort: shiftIfSet(first.kafkaPort),
    advertisedPeerPort: shiftIfSet(first.advertisedPeerPort),
    listeners: shiftAll(first.listeners),
    httpListeners: shiftAll(first.httpListeners),
    advertisedListeners: shiftAll(first.advertisedListeners),
    advertisedHttpListeners: shiftAll(first.advertisedHttpListeners),
  };
}

/**
 * Throws if two brokers would use the same port. Two listeners of one broker can share a port on
 * different addresses, so conflicts within a broker are left to the config loader.
 */
function rejectSharedPorts(configs: readonly BrokerConfig[]): void {
  const addresses = boundAddresses(configs);
  const perBroker = addresses.length / configs.length;
  for (const [at, { port, use }] of addresses.entries()) {
    const ofEarlierBrokers = addresses.slice(0, at - (at % perBroker));
    const other = ofEarlierBrokers.find((one) => one.port === port);
    if (other === undefined) continue;
    throw new CliError(
      `Port ${port} would be used by both ${other.use} and ${use}.`,
      'choose another --port-step, or configure other ports.',
    );
  }
}
