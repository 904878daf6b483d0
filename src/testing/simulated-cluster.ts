import { BrokerError } from '../model/errors.ts';
import type { Connection } from '../platform/network.ts';
import type { Random } from '../platform/random.ts';
import { hostOf } from '../sim/sim-cluster.ts';
import { LATENCY_US } from '../sim/sim-network.ts';
import type { Simulation } from '../sim/simulation.ts';
import { ClusterControls, type ClientEnvironment } from './cluster-controls.ts';
import { millisecondsOf, type Duration } from './parse-duration.ts';
import { GATEWAY_PORT, type SimulatedBroker } from './simulated-broker.ts';
import { TestingError } from './api-misuse-error.ts';
import { until } from './poll-until.ts';

const CLIENT = 'client';

/** @internal */
export interface SimulatedClusterModules {
  readonly simulation: Simulation;
  readonly slots: readonly SimulatedBroker[];
  readonly seed: number;
}

/**
 * Complete brokers in virtual time. The seed determines everything, including the clients' random
 * numbers and the timing of their responses.
 */
export class SimulatedCluster extends ClusterControls {
  readonly seed: number;
  readonly brokers: readonly { readonly id: number; readonly isRunning: boolean }[];
  /** A random number generator for the test's own use. It is derived from the cluster's seed. */
  readonly random: Random;
  private readonly simulation: Simulation;
  private hasEnded = false;

  /** @internal */
  constructor({ simulation, slots, seed }: SimulatedClusterModules) {
    super({
      slots,
      links: linksOf(simulation, slots),
      waitingClock: simulation.clock('test'),
      clock: simulation.clock(CLIENT),
    });
    this.seed = seed;
    this.brokers = slots;
    this.simulation = simulation;
    this.random = simulation.random('test');
  }

  /** Virtual milliseconds since the start of the cluster. */
  get now(): number {
    return this.simulation.now;
  }

  /** Lets this much virtual time pass while the cluster keeps running. */
  sleep(duration: Duration): Promise<void> {
    return new Promise((resolve) => this.simulation.after(millisecondsOf(duration), resolve));
  }

  /**
   * Polls `isTrue` until it returns true. Throws a TestingError if that takes longer than
   * `withinMax`.
   */
  async until(
    isTrue: () => boolean | Promise<boolean>,
    withinMax: Duration = '30s',
  ): Promise<void> {
    const clock = this.simulation.clock('test');
    const ask = async (): Promise<true | undefined> => ((await isTrue()) ? true : undefined);
    if ((await until(clock, millisecondsOf(withinMax), ask)) === true) return;
    throw new TestingError(
      `The condition was not met within ${String(withinMax)} of virtual time.`,
    );
  }

  /** Delays each frame between the clients and the brokers by this much, in each direction. */
  slowClients(duration: Duration): void {
    const { network } = this.simulation;
    const extraUs = Math.round(millisecondsOf(duration) * 1000);
    for (const { id } of this.brokers) {
      for (const link of [network.link(CLIENT, hostOf(id)), network.link(hostOf(id), CLIENT)]) {
        link.latencyUs = [LATENCY_US[0] + extraUs, LATENCY_US[1] + extraUs];
      }
    }
  }

  /**
   * The most recent simulation events, each with its virtual time. They include the brokers' log
   * lines and a line for each broker that was killed.
   */
  get trace(): readonly string[] {
    return this.simulation.traceLines;
  }

  /** Ends the simulation. Later calls throw. */
  end(): void {
    this.hasEnded = true;
  }

  protected clientEnvironment(): ClientEnvironment {
    const { simulation } = this;
    return {
      clock: simulation.clock(CLIENT),
      random: simulation.random(CLIENT),
      createSocket: (url) => connectTo(simulation, url),
      logLevel: 0,
    };
  }

  protected passTime(ms: number): Promise<void> {
    this.simulation.skip(ms);
    return this.sleep(0);
  }

  protected assertAlive(): void {
    if (!this.hasEnded) return;
    throw new TestingError('This simulation has ended; use its cluster only inside of it.');
  }
}

async function connectTo(simulation: Simulation, url: string): Promise<Connection> {
  const { hostname } = new URL(url);
  try {
    return await simulation.network.node(CLIENT).connect({ host: hostname, port: GATEWAY_PORT });
  } catch (error) {
    throw new BrokerError('NETWORK_EXCEPTION', `Cannot connect to ${url}: ${String(error)}.`);
  }
}

function linksOf({ network }: Simulation, slots: readonly SimulatedBroker[]) {
  return {
    cut: (from: number, to: number) => network.cut(hostOf(from), hostOf(to)),
    isCut: (from: number, to: number) => network.link(hostOf(from), hostOf(to)).isCut,
    heal: () => {
      for (const { id: a } of slots) {
        for (const { id: b } of slots) if (a < b) network.heal(hostOf(a), hostOf(b));
      }
    },
  };
}
