/** A web page whose token the test changes, and one simulated broker that takes unsigned tokens. */
import type { Kafka } from '../../../src/client/kafka.ts';
import type { KafkaConfig, ReadOptions, Table } from '../../../src/client/types.ts';
import type { Connection } from '../../../src/platform/network.ts';
import { FeedWorld, TOPIC, unsignedToken } from '../../support/feed-world.ts';
import { clientIn } from '../../support/sim-clients.ts';

export const TOKEN_MS = 20_000;
export const LOGGED_OUT = Object.assign(new Error('Logged out.'), { retriable: false });
export const REJECTED = 'KafkaJSSASLAuthenticationError';

export class Page {
  readonly kafka: Kafka;
  readonly sockets = new Set<Connection>();
  readonly statuses: string[] = [];
  token: string | Error = '';
  tokenDelayMs = 0;
  tokenCalls = 0;
  tokenCallsAtOnceMax = 0;
  /** Called when `getToken` returns. */
  onToken: ((token: string) => unknown) | undefined;
  private readonly world: FeedWorld;

  constructor(world: FeedWorld, config?: Partial<KafkaConfig>) {
    this.world = world;
    let inFlight = 0;
    const getToken = async (): Promise<string> => {
      const { token } = this;
      this.tokenCalls += 1;
      this.tokenCallsAtOnceMax = Math.max(this.tokenCallsAtOnceMax, (inFlight += 1));
      await world.pause(this.tokenDelayMs);
      inFlight -= 1;
      if (token instanceof Error) throw token;
      this.onToken?.(token);
      return token;
    };
    const all = { getToken, retry: { retries: Infinity }, ...config };
    this.kafka = clientIn(world, {
      host: 'page',
      isBrowser: true,
      sockets: this.sockets,
      config: all,
    });
    this.grant('a');
    const statuses = this.kafka.status();
    void (async () => {
      for await (const { kind } of statuses) this.statuses.push(kind);
    })();
  }

  /** Each letter is a key prefix. */
  grant(letters: string, sub = 'shop'): void {
    const operations = ['read', 'write'];
    const flotilla_grants = Array.from(letters, (keyPrefix) => ({
      operations,
      topic: TOPIC,
      keyPrefix,
    }));
    this.token = unsignedToken({ sub, flotilla_grants, tokenMs: TOKEN_MS });
  }

  logIn(letters: string, sub?: string): Promise<void> {
    this.grant(letters, sub);
    return this.kafka.reauthenticate();
  }

  cut(): void {
    for (const socket of this.sockets) socket.close('cut');
  }

  /** Collects the keys, and then the name of the error. */
  async read(options?: ReadOptions): Promise<string[]> {
    const seen: string[] = [];
    void (async () => {
      for await (const { key } of this.kafka.read(TOPIC, options)) seen.push(String(key));
    })().catch((error: Error & { type?: string }) => seen.push(error.type ?? error.name));
    await this.world.pause(500);
    return seen;
  }

  async table(): Promise<Table> {
    const table = this.kafka.table(TOPIC);
    await table.ready;
    return table;
  }

  send(key: string): Promise<string> {
    return this.kafka
      .topic(TOPIC)
      .send({ key, value: 1 })
      .then(
        () => 'sent',
        ({ name }: Error) => name,
      );
  }
}

export interface Rig {
  readonly world: FeedWorld;
  readonly page: Page;
  readonly write: (...keys: string[]) => Promise<unknown>;
  readonly stored: () => Promise<string>;
}

export function withPage(script: (rig: Rig) => Promise<void>, seed = 1): Promise<void> {
  return FeedWorld.run({ seed, brokers: 1 }, async (world) => {
    const topic = world.kafka().topic(TOPIC);
    let value = 0;
    const write = async (...keys: string[]) => {
      await topic.send(keys.map((key) => ({ key, value: (value += 1) })));
      await world.pause(100);
    };
    const stored = async () => {
      await using table = topic.table();
      return await keysOf(table);
    };
    await write('a1', 'b1', 'c1');
    await script({ world, page: new Page(world), write, stored });
  });
}

export async function keysOf(table: Table<unknown>): Promise<string> {
  await table.sync();
  return [...table.keys()].sort().join(' ');
}
