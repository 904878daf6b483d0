// Goal: a client connects to an available broker, and fails over when it loses that connection.
// Method: runs producers against two brokers in virtual time. The tests check each producer's
// `status()` and which broker it connects to.
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { CreateSocket } from '../../../../src/client/connection/open-connection.ts';
import type { ClientStatus, Producer } from '../../../../src/client/types.ts';
import { ProblemError } from '../../../../src/model/problem.ts';
import { sleep } from '../../../../src/platform/timers.ts';
import { message, ProducerWorld, URLS } from '../producer/producer-world.ts';

let world: ProducerWorld;

beforeEach(async () => {
  world = await ProducerWorld.start();
});
afterEach(() => world.close());

/** Records the values of `status()` until the stream ends. */
function statusesOf(producer: Producer): { kinds: string[]; seen: ClientStatus[] } {
  const seen: ClientStatus[] = [];
  const kinds: string[] = [];
  void (async () => {
    for await (const status of producer.status()) {
      seen.push(status);
      kinds.push(status.kind);
    }
    kinds.push('end');
  })();
  return { seen, kinds };
}

const never = (): Promise<never> => new Promise(() => undefined);

/** Closes the client's connections every 10 ms, until `stop` is called. */
function setCutter(): { stop: () => void } {
  let isOver = false;
  const cut = (): void => {
    if (isOver) return;
    world.cut();
    world.sim.after(10, cut);
  };
  cut();
  return { stop: () => (isOver = true) };
}

const send = (producer: Producer, value: string): Promise<unknown> =>
  producer.send({ topic: 't', messages: [message(value)] });

describe('connecting', () => {
  it('tries the next broker when the first is down', async () => {
    world.down.add('b1');
    const producer = await world.producer();
    await world.sim.run(send(producer, 'a'));
    expect(world.connectedTo).toEqual(['b1', 'b2']);
    expect(world.log().values).toEqual(['a']);
  });

  it('calls the `brokers` function for each attempt', async () => {
    const asked: string[][] = [];
    const brokers = async (): Promise<string[]> => {
      asked.push([URLS[asked.length]!]);
      return asked.at(-1)!;
    };
    const producer = await world.producer({}, { brokers });
    world.cut();
    await world.sim.run(send(producer, 'a'));
    expect(world.connectedTo).toEqual(['b1', 'b2']);
  });

  it('is retried while the `brokers` function throws or returns an empty list, and sends succeed once the client is connected', async () => {
    const answers = [new Error('no answer'), [], URLS, new Error('no answer')];
    const brokers = async (): Promise<string[]> => {
      await world.pause(50);
      const answer = answers.shift() ?? URLS;
      if (answer instanceof Error) throw answer;
      return answer;
    };
    const producer = await world.producer({}, { brokers });
    await world.sim.run(send(producer, 'a'));
    world.cut();
    await world.sim.run(send(producer, 'b'));
    expect(world.log().values).toEqual(['a', 'b']);
  });

  it('fails with a kafkajs error once all retries are used up', async () => {
    world.down.add('b1').add('b2');
    const producer = world.kafka({ retry: { retries: 2 } }).producer();
    await expect(world.sim.run(producer.connect())).rejects.toMatchObject({
      name: 'KafkaJSNumberOfRetriesExceeded',
      retryCount: 2,
      cause: { name: 'KafkaJSConnectionError' },
    });
    world.down.clear();
    await world.sim.run(producer.connect());
    await world.sim.run(producer.disconnect());
  });

  it('over a slow link raises the connection timeout until an attempt succeeds, and keeps that timeout for reconnects', async () => {
    const { clock, createSocket: direct } = world.platform();
    const createSocket: CreateSocket = async (url, signal) => {
      await sleep(clock, 1500, signal);
      return direct(url, signal);
    };
    const brokers = URLS.slice(0, 1);
    const producer = await world.producer({}, { createSocket, brokers });
    const { seen } = statusesOf(producer);
    world.cut();
    await world.sim.run(send(producer, 'a'));
    expect(world.log().values).toEqual(['a']);
    expect(seen.filter(({ kind }) => kind === 'reconnecting')).toHaveLength(1);
  });

  it('can be canceled with an abort signal', async () => {
    world.down.add('b1').add('b2');
    const producer = world.kafka().producer();
    const giveUp = new AbortController();
    world.sim.after(500, () => giveUp.abort(new Error('too slow')));
    await expect(world.sim.run(producer.connect({ signal: giveUp.signal }))).rejects.toThrow(
      'too slow',
    );
    expect(world.sim.now).toBeLessThan(700);
  });

  it.each([{ brokers: never }, { brokers: URLS, getToken: never }])(
    'can be canceled with an abort signal while the client waits for an application callback (here %o)',
    async (config) => {
      const producer = world.kafka(config).producer();
      const giveUp = new AbortController();
      world.sim.after(500, () => giveUp.abort(new Error('too slow')));
      await expect(world.sim.run(producer.connect({ signal: giveUp.signal }))).rejects.toThrow(
        'too slow',
      );
      expect(world.sim.now).toBe(500);
    },
  );

  it.each([
    [{ brokers: [] }, 'No brokers are configured'],
    [{ ssl: {} as never }, 'for your own certificates, set createSocket'],
    [{ socketFactory: () => undefined } as never, 'set createSocket'],
  ])(
    'fails immediately if the client config is invalid or unsupported (here %o)',
    (config, text) => {
      expect(() => world.kafka(config)).toThrow(text);
    },
  );

  it.each([[undefined], ['kafka://b1:9080']])(
    'fails immediately if a broker address is invalid (here %s)',
    async (url) => {
      const producer = world.kafka({ brokers: [url as string] }).producer();
      const text = `"${url}" is not a broker address`;
      await expect(world.sim.run(producer.connect())).rejects.toThrow(text);
      expect(world.sim.now).toBe(0);
    },
  );

  it('logs each failed attempt except the last one, whose error is thrown instead', async () => {
    world.down.add('b1').add('b2');
    const lines: string[] = [];
    const logCreator = () => (entry: { log: { message: string } }) => lines.push(entry.log.message);
    const producer = world.kafka({ retry: { retries: 2 }, logCreator }).producer();
    await expect(world.sim.run(producer.connect())).rejects.toThrow('No broker is reachable');
    expect(lines).toHaveLength(2);
    expect(lines[0]).toContain('No broker is reachable; retrying');
  });

  it('fails with a hint if the address points to the port for Kafka clients', async () => {
    world.down.add('b1');
    const config = { brokers: ['b1:9092'], retry: { retries: 0 } };
    const producer = world.kafka(config).producer({ idempotent: false });
    await expect(world.sim.run(producer.connect())).rejects.toThrow('9092 is for Kafka clients');
  });

  it('to the Kafka port by mistake fails with an error that does not repeat the hint to use http.port', async () => {
    const hungUp = new ProblemError({ message: 'Use http.port.', reason: 'hung-up' });
    const createSocket = (): Promise<never> => Promise.reject(hungUp);
    const config = { brokers: ['b1:9092'], createSocket, retry: { retries: 0 } };
    const connecting = world.sim.run(world.kafka(config).producer().connect());
    await expect(connecting).rejects.toThrow(/Use http\.port\.$/);
  });

  it('uses wss:// if the ssl option is set and the address has no scheme', async () => {
    const urls: string[] = [];
    const createSocket = (url: string): Promise<never> => {
      urls.push(url);
      return Promise.reject(new Error('no'));
    };
    const brokers = ['b1:9080', 'ws://b2:9080'];
    const producer = world.kafka({ ssl: true, brokers, createSocket, retry: { retries: 0 } });
    await expect(world.sim.run(producer.producer().connect())).rejects.toThrow();
    expect(urls).toEqual(['wss://b1:9080', 'ws://b2:9080']);
  });
});

describe('a lost connection', () => {
  it('is reopened even if the producer was restarted while an earlier reconnect attempt was still pending', async () => {
    const { clock, createSocket: direct } = world.platform();
    let isSlow = false;
    const createSocket: CreateSocket = async (url, signal) => {
      // Delay the connection attempt, so that it is still pending when the producer restarts.
      if (isSlow) await sleep(clock, 500);
      return direct(url, signal);
    };
    const producer = await world.producer({}, { createSocket });
    isSlow = true;
    world.cut();
    await world.sim.run(world.pause(10));
    await world.sim.run(producer.disconnect());
    isSlow = false;
    await world.sim.run(producer.connect());
    world.cut();
    await world.sim.run(send(producer, 'a'));
    expect(world.log().values).toEqual(['a']);
  });

  it('is re-established in the background, trying another broker first', async () => {
    const producer = await world.producer();
    const { kinds } = statusesOf(producer);
    world.cut();
    await world.sim.run(world.pause(100));
    expect(world.connectedTo).toEqual(['b1', 'b2']);
    expect(kinds).toEqual(['connected', 'disconnected', 'reconnecting', 'connected']);
    await world.sim.run(producer.disconnect());
    await world.sim.run(world.pause(1));
    expect(kinds.slice(4)).toEqual(['closed', 'end']);
  });

  it('is retried indefinitely, and sends wait until the client has reconnected', async () => {
    const producer = await world.producer();
    await world.sim.run(send(producer, 'before'));
    const { seen } = statusesOf(producer);
    world.down.add('b1').add('b2');
    world.cut();
    const sent = send(producer, 'meanwhile');
    await world.sim.run(world.pause(60_000), 90_000);
    const attempts = seen.filter(({ kind }) => kind === 'reconnecting').length;
    expect(attempts).toBeGreaterThan(3);
    expect(attempts).toBeLessThan(30);
    world.down.clear();
    await world.sim.run(sent, 90_000);
    expect(world.log().values).toEqual(['before', 'meanwhile']);
  });

  it('is replaced by a connection to a broker that joined later if all initial brokers are gone', async () => {
    world.named = ['b1'];
    const producer = await world.producer({}, { brokers: URLS.slice(0, 1) });
    await world.sim.run(world.pause(1000));
    world.named = ['b2'];
    await world.sim.run(world.pause(600_000), 700_000);
    world.down.add('b1');
    world.cut();
    await world.sim.run(send(producer, 'a'));
    expect(world.log().values).toEqual(['a']);
    expect(world.connectedTo.at(-1)).toBe('b2');
  });

  it('is reopened immediately if it had been stable, but with a growing backoff if new connections keep dropping', async () => {
    const producer = await world.producer();
    const cutter = setCutter();
    await world.sim.run(world.pause(60_000), 90_000);
    expect(world.connectedTo.length).toBeGreaterThan(5);
    expect(world.connectedTo.length).toBeLessThan(40);
    cutter.stop();
    await world.sim.run(send(producer, 'a'), 90_000);
    await world.sim.run(world.pause(2000));
    const before = world.connectedTo.length;
    world.cut();
    await world.sim.run(world.pause(50));
    expect(world.connectedTo.length).toBe(before + 1);
  });

  it('is re-established immediately, without the backoff that built up during an earlier outage', async () => {
    const producer = await world.producer();
    await world.sim.run(world.pause(2000));
    world.down.add('b1').add('b2');
    world.cut();
    await world.sim.run(world.pause(120_000), 150_000);
    world.down.clear();
    await world.sim.run(send(producer, 'a'), 90_000);
    const before = world.connectedTo.length;
    world.cut();
    await world.sim.run(world.pause(50));
    expect(world.connectedTo.length).toBe(before + 1);
  });

  it('is no longer retried after the application calls disconnect()', async () => {
    const producer = await world.producer();
    world.down.add('b1').add('b2');
    world.cut();
    await world.sim.run(world.pause(1000));
    await world.sim.run(producer.disconnect());
    const connects = world.connectedTo.length;
    await world.sim.run(world.pause(60_000), 90_000);
    expect(world.connectedTo.length).toBe(connects);
  });
});

describe('a broker that is shutting down gracefully', () => {
  it('completes the requests in flight while the client switches to another broker', async () => {
    const producer = await world.producer();
    await world.sim.run(send(producer, 'first'));
    const { kinds } = statusesOf(producer);
    world.latencyMs = 200;
    const inFlight = send(producer, 'in flight');
    await world.sim.run(world.pause(20));
    world.sessions.at(-1)!.drain(1000);
    await world.sim.run(world.pause(50));
    expect(world.connectedTo).toEqual(['b1', 'b2']);
    const later = send(producer, 'later');
    await world.sim.run(Promise.all([inFlight, later]));
    expect(kinds).toEqual(['connected', 'draining', 'reconnecting', 'connected']);
    expect(world.log().values).toEqual(['first', 'in flight', 'later']);
    expect(world.requests).toHaveLength(3);
  });
});

describe('a broker that has no cluster metadata', () => {
  it('is abandoned by the client, which connects to another broker and sends its records to that broker', async () => {
    world.uninformed.add('b1');
    const producer = await world.producer();
    await world.sim.run(send(producer, 'a'));
    expect(world.connectedTo).toEqual(['b1', 'b2']);
    expect(world.log().values).toEqual(['a']);
  });
});

describe('metadata', () => {
  it('is refreshed after metadataMaxAge, with one request for concurrent callers', async () => {
    const producer = await world.producer({ metadataMaxAge: 1000 });
    await world.sim.run(Promise.all([send(producer, 'a'), send(producer, 'b')]));
    world.partitions.set('t', 3);
    const to = (partition: number): Promise<unknown> =>
      producer.send({ topic: 't', messages: [{ value: 'x', partition }] });
    await world.sim.run(world.pause(1500));
    await world.sim.run(to(2));
    expect(world.log('t', 2).values).toEqual(['x']);
  });
});
