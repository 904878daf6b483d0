// Goal: the client reconnects automatically, and retries only what is safe. Method: fake
// connections.
import { expect, test } from 'vitest';
import { ClusterClient, type Connection } from '../../../../src/cli/connect/cluster-client.ts';
import {
  outcomeOf,
  mayReadAgain,
  mayWriteAgain,
  retrying,
  retryingAtStart,
} from '../../../../src/cli/connect/retry-rules.ts';
import { NoBrokerReachable } from '../../../../src/cli/connect/no-broker-reachable.ts';
import { CliError } from '../../../../src/cli/cli-error.ts';
import { BrokerError } from '../../../../src/model/errors.ts';

interface HandMade {
  readonly connection: Connection;
  readonly lose: () => void;
}

function handMade(): HandMade {
  let lose = () => {};
  const closed = new Promise<string>((resolve) => {
    lose = () => resolve('lost');
  });
  const describeCluster = async () => ({ nodeId: 1, controller: 1 });
  const connection = {
    closed,
    describeCluster,
    close: async () => lose(),
  } as unknown as Connection;
  return { connection, lose: () => lose() };
}

const nothing = async () => undefined;

const turn = () => new Promise((resolve) => setImmediate(resolve));

test('all calls share one connection, and a new one is opened after it is lost', async () => {
  const made: HandMade[] = [];
  const client = new ClusterClient(['ws://a'], async () => {
    made.push(handMade());
    return made.at(-1)!.connection;
  });
  const current = () => client.use(async (broker) => broker);
  const [first, again] = await Promise.all([current(), current()]);
  expect(again).toBe(first);
  made[0]?.lose();
  await turn();
  expect(await current()).toBe(made[1]?.connection);
  await client.close();
  expect(made).toHaveLength(2);
});

test('a connection error lists the broker addresses, and the next call attempts to connect again', async () => {
  let attempts = 0;
  const { connection } = handMade();
  const client = new ClusterClient(['ws://a', 'ws://b'], async () => {
    attempts += 1;
    if (attempts === 1) throw new Error('ECONNREFUSED');
    return connection;
  });
  await expect(client.use(nothing)).rejects.toThrow('No broker is responding at ws://a, ws://b');
  await turn();
  expect(await client.use(async (broker) => broker)).toBe(connection);
});

/**
 * Creates a client that gets a new fake connection on every connection attempt. `order` lists the
 * URLs that it connected to, and `closed` lists the URLs whose connections it closed.
 */
function rotating(urls: readonly string[]) {
  const order: string[] = [];
  const closed: string[] = [];
  const client = new ClusterClient(urls, async ([first]) => {
    const url = first!;
    order.push(url);
    const { connection } = handMade();
    const end = connection.close.bind(connection);
    return Object.assign(connection, {
      url,
      close: async () => {
        closed.push(url);
        await end();
      },
    });
  });
  return { client, order, closed };
}

test.each(['LEADER_NOT_AVAILABLE', 'NOT_CONTROLLER', 'COORDINATOR_NOT_AVAILABLE'] as const)(
  'the client switches to the next broker after a leadership error, such as %s',
  async (errorName) => {
    const { client, order, closed } = rotating(['ws://a', 'ws://b', 'ws://c']);
    const ignorant = () => client.use(() => Promise.reject(new BrokerError(errorName)));
    for (let i = 0; i < 4; i += 1) await expect(ignorant()).rejects.toThrow(BrokerError);
    await turn();
    expect(order).toEqual(['ws://a', 'ws://b', 'ws://c', 'ws://a']);
    expect(closed).toEqual(order);
  },
);

test('the client does not switch brokers after NOT_ENOUGH_REPLICAS, or when it knows only one broker', async () => {
  const three = rotating(['ws://a', 'ws://b', 'ws://c']);
  const refusal = () => Promise.reject(new BrokerError('NOT_ENOUGH_REPLICAS'));
  for (let i = 0; i < 2; i += 1) await expect(three.client.use(refusal)).rejects.toThrow();
  expect(three.order).toEqual(['ws://a']);
  const only = rotating(['ws://a']);
  const ignorance = () => Promise.reject(new BrokerError('LEADER_NOT_AVAILABLE'));
  for (let i = 0; i < 2; i += 1) await expect(only.client.use(ignorance)).rejects.toThrow();
  expect(only.order).toEqual(['ws://a']);
});

test('switching to another broker keeps the old connection open until its in-flight requests complete', async () => {
  const { client, closed } = rotating(['ws://a', 'ws://b']);
  let answer = () => {};
  const slow = client.use(() => new Promise<string>((resolve) => (answer = () => resolve('done'))));
  const ignorance = () => Promise.reject(new BrokerError('LEADER_NOT_AVAILABLE'));
  await expect(client.use(ignorance)).rejects.toThrow();
  await turn();
  expect(closed).toEqual([]);
  answer();
  expect(await slow).toBe('done');
  await turn();
  expect(closed).toEqual(['ws://a']);
});

test("a request for an unknown topic is retried briefly, in case the broker's metadata is stale, and then fails", async () => {
  let asked = 0;
  const unknown = () => {
    asked += 1;
    return Promise.reject(new BrokerError('UNKNOWN_TOPIC_OR_PARTITION'));
  };
  const startedAt = performance.now();
  for (const mayRepeat of [mayReadAgain, mayWriteAgain]) {
    await expect(retrying(unknown, retryingAtStart(mayRepeat))).rejects.toThrow('no such topic');
  }
  expect(performance.now() - startedAt).toBeGreaterThan(600);
  // The retries must end early. If both calls had kept retrying until their normal deadline, each
  // would have made at least 14 attempts.
  expect(asked).toBeLessThan(20);
  let attempts = 0;
  const late = async () => ((attempts += 1) < 3 ? await unknown() : 'known');
  expect(await retrying(late, retryingAtStart(mayReadAgain))).toBe('known');
});

test('each error is classified by what happened to the write: not executed, rejected, or unknown', () => {
  expect(outcomeOf(new NoBrokerReachable(['ws://a']))).toBe('not-done');
  expect(outcomeOf(new BrokerError('NOT_LEADER_OR_FOLLOWER'))).toBe('not-done');
  expect(outcomeOf(new BrokerError('NOT_ENOUGH_REPLICAS'))).toBe('not-done');
  expect(outcomeOf(new BrokerError('NETWORK_EXCEPTION'))).toBe('unknown');
  expect(outcomeOf(new BrokerError('REQUEST_TIMED_OUT'))).toBe('unknown');
  expect(outcomeOf(new BrokerError('NOT_ENOUGH_REPLICAS_AFTER_APPEND'))).toBe('unknown');
  expect(outcomeOf(new BrokerError('UNKNOWN_SERVER_ERROR'))).toBe('unknown');
  expect(outcomeOf(new BrokerError('MESSAGE_TOO_LARGE'))).toBe('refused');
  expect(outcomeOf(new TypeError('a bug'))).toBe('unknown');
});

test('reads are retried after a lost connection, but writes are not', () => {
  const lost = new BrokerError('NETWORK_EXCEPTION');
  expect([mayReadAgain(lost), mayWriteAgain(lost)]).toEqual([true, false]);
  const electing = new BrokerError('NOT_CONTROLLER');
  expect([mayReadAgain(electing), mayWriteAgain(electing)]).toEqual([true, true]);
  const own = new CliError('There is no topic "x".');
  expect([mayReadAgain(own), mayWriteAgain(own)]).toEqual([false, false]);
});

test('the retry loop throws the last error when its deadline passes, and throws a non-retriable error immediately', async () => {
  let attempts = 0;
  const always = async () => {
    attempts += 1;
    throw new Error(`attempt ${attempts}`);
  };
  await expect(retrying(always, { giveUpAfterMs: 50, mayRepeat: () => true })).rejects.toThrow(
    /attempt [2-9]/,
  );
  attempts = 0;
  await expect(retrying(always, { giveUpAfterMs: 50, mayRepeat: () => false })).rejects.toThrow(
    'attempt 1',
  );
});
