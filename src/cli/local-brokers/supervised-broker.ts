/**
 * A broker that runs as a child process of the supervisor. Whenever the broker exits, it is
 * restarted with backoff. The exception is a broker that the cluster has rejected, for example
 * because it was removed.
 */
import type { Logger } from '../../platform/logger.ts';
import { EXCLUDED, type BrokerMessage } from '../broker/parent-ipc-messages.ts';
import { BrokerProcess, type Death } from '../broker/broker-process.ts';

export interface SupervisedBrokerOptions {
  readonly args: readonly string[];
  readonly logger: Logger;
  /** False while a restart would fail, because the broker has lost its data directory. */
  readonly canRestart: () => boolean;
  readonly onMessage: (message: BrokerMessage) => void;
  readonly onDied: () => void;
}

const BACKOFF_MS = { first: 500, max: 30_000 };
/**
 * The restart backoff is reset to its minimum if the broker ran for at least this long before it
 * exited.
 */
const HEALTHY_MS = 60_000;
/**
 * How long a broker may take to stop before it is killed. Less than the 60 s that systemd and
 * `broker stop` wait for the supervisor.
 */
const STOP_MS_MAX = 50_000;

export function nextBackoffMs(previousMs: number | undefined, uptimeMs: number): number {
  if (previousMs === undefined || uptimeMs >= HEALTHY_MS) return BACKOFF_MS.first;
  return Math.min(2 * previousMs, BACKOFF_MS.max);
}

export class SupervisedBroker {
  state: 'new' | 'running' | 'backing-off' | 'excluded' | 'ended' = 'new';
  hasServed = false;
  hasFailed = false;
  /** The error message that the broker printed when it last exited. */
  lastError: string | undefined;
  private readonly options: SupervisedBrokerOptions;
  private readonly process: BrokerProcess;
  private isExcluded = false;
  private startedMs = 0;
  private backoffMs: number | undefined;
  private timer: NodeJS.Timeout | undefined;

  constructor(options: SupervisedBrokerOptions) {
    this.options = options;
    this.process = new BrokerProcess({
      args: options.args,
      // Standard output is passed through, because the broker's log lines already include its node
      // id. Crash reports and fatal errors on stderr lack the node id, so they go through the
      // supervisor's logger.
      output: { stdout: 'inherit', stderr: (line) => this.logErrorOutput(line) },
      stopMsMax: STOP_MS_MAX,
      onMessage: (message) => {
        if (message === EXCLUDED) this.isExcluded = true;
        options.onMessage(message);
      },
      onDied: (death) => this.died(death),
    });
  }

  /**
   * Starts the broker for the first time, or starts it again after the cluster has rejected it
   * (state `excluded`). A rejected broker can start successfully once its data directory has been
   * registered as a new broker. A pending backoff is skipped.
   */
  start(): void {
    if (this.state === 'running' || this.state === 'ended') return;
    clearTimeout(this.timer);
    this.spawn();
  }

  async stop(): Promise<void> {
    this.state = 'ended';
    clearTimeout(this.timer);
    await this.process.stop();
  }

  private restart(): void {
    if (this.options.canRestart()) this.spawn();
    else this.timer = setTimeout(() => this.restart(), BACKOFF_MS.first);
  }

  private spawn(): void {
    this.state = 'running';
    this.startedMs = performance.now();
    this.lastError = undefined;
    this.isExcluded = false;
    void this.process.start().then((serves) => (this.hasServed ||= serves));
    this.options.logger.info('local-broker-spawned', { pid: this.process.pid });
  }

  private logErrorOutput(line: string): void {
    if (line.startsWith('Error: ')) this.lastError = line.slice('Error: '.length);
    this.options.logger.error('local-broker-stderr', { line });
  }

  private died({ pid, how }: Death): void {
    const { logger, onDied } = this.options;
    this.hasFailed = true;
    if (this.isExcluded) {
      this.state = 'excluded';
      logger.error('local-broker-excluded', { pid, reason: this.lastError });
    } else {
      this.state = 'backing-off';
      this.backoffMs = nextBackoffMs(this.backoffMs, performance.now() - this.startedMs);
      logger.error('local-broker-exited', { pid, reason: how, restartInMs: this.backoffMs });
      this.timer = setTimeout(() => this.restart(), this.backoffMs);
    }
    onDied();
  }
}
