/** A broker's host, with its data on a mounted volume. Needs a mount namespace. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { BrokerChild } from '../../support/broker-child.ts';
import { eventually } from '../../support/eventually.ts';

export interface HostOptions {
  readonly directory: string;
  readonly command: string;
  readonly address: string;
  readonly httpPort: number;
  readonly peerPort: number;
  readonly seeds: string;
}

export class Host {
  readonly url: string;
  readonly directory: string;
  readonly mountPoint: string;
  readonly settings: Record<string, string | number | boolean>;
  readonly env: Record<string, string> = {};
  /** Arguments for every start. */
  readonly words: string[] = [];
  private readonly command: string;
  private child: BrokerChild | undefined;
  private volume = 'volume';
  private isMounted = false;

  constructor({ directory, command, address, httpPort, peerPort, seeds }: HostOptions) {
    this.url = `ws://${address}:${httpPort}`;
    this.directory = directory;
    this.command = command;
    this.mountPoint = join(directory, 'mount point');
    this.settings = {
      seeds,
      'data.dir': join(this.mountPoint, 'data'),
      'http.host': address,
      'http.port': httpPort,
      'peer.host': address,
      'peer.port': peerPort,
      'disk.reserve.bytes': 1 << 20,
      'log.retention.check.interval.ms': 500,
      'log.cleaner.backoff.ms': 500,
      'leader.imbalance.check.interval.seconds': 1,
    };
    mkdirSync(this.mountPoint, { recursive: true });
    this.mount();
  }

  /** The output of the current start. */
  get log(): string {
    return readFileSync(join(this.directory, 'broker.log'), 'utf8');
  }

  mount(volume = this.volume): void {
    if (this.isMounted) return;
    this.volume = volume;
    mkdirSync(join(this.directory, volume), { recursive: true });
    execFileSync('mount', ['--bind', join(this.directory, volume), this.mountPoint]);
    this.isMounted = true;
  }

  unmount(): void {
    if (this.isMounted) execFileSync('umount', ['--lazy', this.mountPoint]);
    this.isMounted = false;
  }

  /** `settings` apply to this start only. */
  start(settings: object = {}, words: readonly string[] = ['start']): void {
    const [configPath, logPath] = [
      join(this.directory, 'broker.yaml'),
      join(this.directory, 'broker.log'),
    ];
    const lines = Object.entries({ ...this.settings, ...settings }).map(
      ([name, value]) => `${name}: ${JSON.stringify(value)}\n`,
    );
    writeFileSync(configPath, lines.join(''));
    writeFileSync(logPath, '');
    const args = ['broker', ...words, ...this.words, '--stop-with-stdin'];
    this.child = new BrokerChild({
      command: this.command,
      configPath,
      logPath,
      env: this.env,
      args,
    });
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    this.child?.signal(signal);
    await this.child?.ended;
  }

  says(pattern: RegExp): Promise<RegExpExecArray> {
    return eventually(() => {
      const match = pattern.exec(this.log);
      if (match === null)
        throw new Error(`The broker does not say ${pattern}:\n${this.log.slice(-2000)}`);
      return match;
    });
  }
}
