// Goal: reads, tables and sends stay right when a token's grants or user change, or its session ends.
// Method: simulated brokers that take unsigned tokens, and a page whose token the test changes.
import { expect, it } from 'vitest';
import { hostOf } from '../../../src/sim/sim-cluster.ts';
import { TOPIC, unsignedToken } from '../../support/feed-world.ts';
import { keysOf, LOGGED_OUT, Page, REJECTED, type Rig, TOKEN_MS, withPage } from './page.ts';

const CHANGES = {
  'a renewal': ({ world }: Rig) => world.pause(TOKEN_MS * 0.6),
  'a reconnect': ({ page, world }: Rig) => (page.cut(), world.pause(2000)),
  'reauthenticate()': ({ page }: Rig) => page.kafka.reauthenticate(),
};

it.each(Object.entries(CHANGES))('a table follows its grants and its user after %s', (_, change) =>
  withPage(async (rig) => {
    const table = await rig.page.table();
    for (const [letters, user, keys] of [
      ['ab', 'shop', 'a1 b1'],
      ['b', 'shop', 'b1'],
      ['c', 'other', 'c1'],
    ]) {
      rig.page.grant(letters!, user);
      await change(rig);
      expect(await keysOf(table)).toBe(keys);
    }
  }),
);

it.each([1, 2, 3, 4, 5])('a table and its changes come to equal a new table (seed %i)', (seed) =>
  withPage(async ({ world, page, write }) => {
    const random = world.simulation.random('logins');
    const pick = (...all: string[]): string => all[random.integer(0, all.length - 1)]!;
    const table = await page.table();
    const mirror = new Map(table);
    void (async () => {
      for await (const { key, value } of table.changes()) {
        if (value) mirror.set(key, value);
        else mirror.delete(key);
      }
    })();
    for (let round = 0; round < 30; round += 1) {
      const calls = [write(pick('a', 'b', 'c') + pick('1', '2', '3')), table.sync()];
      for (let step = random.integer(1, 3); step > 0; step -= 1) {
        page.tokenDelayMs = random.integer(0, 5);
        calls.push(page.logIn(pick('a', 'b', 'ab', 'bc', 'abc'), pick('shop', 'shop', 'other')));
        await world.pause(random.integer(0, 10));
        if (random.integer(0, 3) === 0) page.cut();
      }
      await Promise.all(calls);
      await table.sync();
      const rows = new Map(table);
      await using fresh = await page.table();
      expect([rows, mirror]).toEqual([new Map(fresh), new Map(fresh)]);
    }
  }, seed),
);

it('a reload drops forbidden rows at once, and keeps the others, the connection and the status', () =>
  withPage(async ({ page }) => {
    page.grant('ab');
    const table = await page.table();
    await page.logIn('bc');
    expect([...table.keys()]).toEqual(['b1']);
    expect(await keysOf(table)).toBe('b1 c1');
    expect([page.sockets.size, page.statuses]).toEqual([1, ['connected']]);
  }));

it('a reload outlasts an outage, even with few retries', () =>
  withPage(async ({ world }) => {
    const page = new Page(world, { retry: { retries: 1 } });
    const table = await page.table();
    await page.logIn('b');
    world.cluster.kill(1);
    await world.pause(150_000);
    await world.start(1);
    await world.pause(30_000);
    expect(await keysOf(table)).toBe('b1');
  }));

it.each([1, Infinity])('a reload fails if the topic has been deleted (%d retries)', (retries) =>
  withPage(async ({ world }) => {
    const page = new Page(world, { retry: { retries } });
    const table = await page.table();
    page.token = new Error('Offline.');
    page.cut();
    await world
      .kafka()
      .admin()
      .deleteTopics({ topics: [TOPIC] });
    await page.logIn('ab');
    await world.pause(120_000);
    expect(() => table.size).toThrow(
      expect.objectContaining({ type: 'UNKNOWN_TOPIC_OR_PARTITION' }),
    );
  }),
);

it('a new token with the same keys for a reader causes no reload, reconnect or error', () =>
  withPage(async ({ world, page }) => {
    page.grant('ab');
    const own = page.kafka.table(TOPIC, { keyPrefix: 'a' });
    const all = await page.table();
    await world.pause(1000);
    world.requests.length = 0;
    await page.logIn('ba');
    await world.pause(2 * TOKEN_MS);
    await all.close();
    await page.logIn('ac');
    expect(await keysOf(own)).toBe('a1');
    expect(world.requests).toContain('authenticate');
    expect(world.requests).not.toContain('subscribe');
    expect([page.sockets.size, page.statuses]).toEqual([2, ['connected']]);
  }));

it.each(Object.entries(CHANGES))(
  'a live read ends only without any of its first keys, after %s',
  (_, change) =>
    withPage(async (rig) => {
      rig.page.grant('ab');
      const seen = await rig.page.read({ since: 'now' });
      for (const [round, letters] of ['abc', 'bc', 'c'].entries()) {
        rig.page.grant(letters);
        await change(rig);
        await rig.write(`a${round}`);
        await rig.write(`c${round}`);
      }
      expect(seen).toEqual(['a0', 'c0', 'c1', 'FlotillaGrantsChanged']);
    }),
);

it('a read with until throws if its keys change', () =>
  withPage(async ({ page }) => {
    const loop = page.kafka.read(TOPIC, { until: 'now' });
    await loop.next();
    await page.logIn('ab');
    await expect(loop.next()).rejects.toMatchObject({ name: 'FlotillaGrantsChanged' });
  }));

it.each([true, false])(
  'readers fail when a token has no grant for the topic (limited before: %s)',
  (isLimited) =>
    withPage(async ({ world, page }) => {
      if (!isLimited) page.token = unsignedToken({ sub: 'shop' });
      const [table, seen] = [await page.table(), await page.read({ since: 'now' })];
      await page.logIn('');
      await world.pause(1000);
      expect(() => table.size).toThrow(
        expect.objectContaining({ type: 'TOPIC_AUTHORIZATION_FAILED' }),
      );
      expect(seen).toEqual(['TOPIC_AUTHORIZATION_FAILED']);
    }),
);

it.each(Object.entries(CHANGES))(
  'an ended session fails reads, tables and sends after %s',
  (_, change) =>
    withPage(async (rig) => {
      const { page, world } = rig;
      await page.send('a1');
      const [table, seen] = [await page.table(), await page.read({ since: 'now' })];
      page.token = LOGGED_OUT;
      await change(rig);
      await world.pause(100);
      expect(() => table.size).toThrow('The session has ended: Logged out.');
      expect([seen, await page.read(), await page.send('a2')]).toEqual([
        [REJECTED],
        [REJECTED],
        REJECTED,
      ]);
      expect(page.statuses.at(-1)).toBe('disconnected');
      await page.logIn('b');
      expect(await page.send('b2')).toBe('sent');
      expect(await keysOf(await page.table())).toBe('b1 b2');
      expect(page.statuses.at(-1)).toBe('connected');
    }),
);

it.each([
  ['throws', new Error('502')],
  ['returns an error page', '<h1>502 Bad Gateway</h1>'],
  ['returns a rejected token with other grants', unsignedToken({})],
])('readers survive while getToken %s', (_, token) =>
  withPage(async ({ world, page, write }) => {
    const [table, seen] = [await page.table(), await page.read()];
    page.token = token;
    await world.pause(TOKEN_MS * 0.6);
    await write('a2');
    expect(table.size).toBe(2);
    await world.pause(120_000);
    expect(page.statuses.at(-1)).toBe('reconnecting');
    await page.logIn('a');
    await write('a3');
    expect([table.size, seen, page.statuses.at(-1)]).toEqual([3, ['a1', 'a2', 'a3'], 'connected']);
  }),
);

it.each(['guest', 'colleague'])(
  'without grants, only the broker decides what the next user (%s) may read',
  (sub) =>
    withPage(async ({ world, page }) => {
      world.deniedUser = 'guest';
      page.token = unsignedToken({ sub: 'shop' });
      const [table, loop] = [await page.table(), page.kafka.read(TOPIC, { until: 'now' })];
      await loop.next();
      await world.pause(100);
      page.token = unsignedToken({ sub });
      await page.kafka.reauthenticate();
      expect(table.size).toBe(0);
      const denied = { reason: { type: 'TOPIC_AUTHORIZATION_FAILED' } };
      expect(await Promise.allSettled([loop.next(), keysOf(table)])).toMatchObject(
        sub === 'guest' ? [denied, denied] : [{ value: { done: false } }, { value: 'a1 b1 c1' }],
      );
    }),
);

it.each(Object.entries(CHANGES))('a read continues if only its sub changes with %s', (_, change) =>
  withPage(async (rig) => {
    const { page, world, write } = rig;
    let count = 0;
    const renew = () =>
      (page.token = unsignedToken({ sub: `${(count += 1)}`, email: 'ann', tokenMs: TOKEN_MS }));
    page.onToken = renew;
    renew();
    const seen = await page.read();
    await change(rig);
    await write('d1');
    await world.pause(1000);
    expect(seen.sort()).toEqual(['a1', 'b1', 'c1', 'd1']);
  }),
);

it('if reauthenticate() gets no token, a read waits for one and a table keeps its rows', () =>
  withPage(async ({ world, page, write }) => {
    await write('a1');
    const [table, loop] = [await page.table(), page.kafka.read(TOPIC)];
    await loop.next();
    await world.pause(100);
    page.token = new Error('Offline.');
    await page.kafka.reauthenticate();
    const next = loop.next();
    expect([await Promise.race([next, world.pause(5000)]), table.size]).toEqual([undefined, 1]);
    page.grant('a');
    expect(String((await next).value?.key)).toBe('a1');
  }));

it('a page that starts offline says so, and reauthenticate() ends its backoff', () =>
  withPage(async ({ world, page }) => {
    page.token = new Error('Offline.');
    const seen = await page.read();
    await world.pause(100_000);
    await page.logIn('a');
    await world.pause(100);
    await page.kafka.close();
    await world.pause(1);
    expect([seen, ...new Set(page.statuses)]).toEqual([
      ['a1'],
      'reconnecting',
      'connected',
      'closed',
    ]);
  }));

it.each(['token', 'logout'])('a login that reauthenticate() interrupts discards its %s', (what) =>
  withPage(async ({ page }) => {
    page.tokenDelayMs = 1000;
    if (what === 'logout') page.token = LOGGED_OUT;
    const seen = await page.read();
    await page.logIn('b');
    await page.table();
    await page.table();
    expect(seen).toEqual(['b1']);
  }),
);

it('reauthenticate() asks for one token at a time, and for one per connection', () =>
  withPage(async ({ page }) => {
    page.tokenDelayMs = 100;
    const [table] = await Promise.all([page.table(), page.table(), page.read(), page.send('a1')]);
    const before = page.tokenCalls;
    await page.logIn('b');
    expect([page.tokenCalls - before, page.tokenCallsAtOnceMax]).toEqual([5, 1]);
    expect([await keysOf(table), await page.send('b2')]).toEqual(['b1', 'sent']);
  }));

it('reauthenticate() waits for the getToken call in flight, and then makes one of its own', () =>
  withPage(async ({ world, page }) => {
    page.tokenDelayMs = 1000;
    const table = page.table();
    await world.pause(100);
    await Promise.all([page.logIn('c'), page.logIn('b')]);
    // One for each reauthenticate(), and the table's own before and after them.
    expect([page.tokenCalls, page.tokenCallsAtOnceMax]).toEqual([4, 1]);
    expect(await keysOf(await table)).toBe('b1');
  }));

it('a getToken call that hangs holds up the next one only until its timeout', () =>
  withPage(async ({ world, page }) => {
    page.tokenDelayMs = 600_000;
    const seen = await page.read();
    page.tokenDelayMs = 0;
    await world.pause(11_000);
    expect(seen).toEqual(['a1']);
  }));

it.each([
  ['a logout', LOGGED_OUT, [REJECTED]],
  ['the same user', undefined, ['a2']],
])('readers get nothing while reauthenticate() waits for an earlier call: %s', (_, token, after) =>
  withPage(async ({ world, page, write }) => {
    const [table, seen] = [await page.table(), await page.read({ since: 'now' })];
    page.tokenDelayMs = 600_000;
    void page.send('c2');
    await world.pause(100);
    page.tokenDelayMs = 0;
    page.token = token ?? page.token;
    const done = page.kafka.reauthenticate();
    await write('a2');
    await world.pause(5000);
    expect([seen, [...table.keys()]]).toEqual([[], ['a1']]);
    await done;
    await world.pause(100);
    expect(seen).toEqual(after);
    if (!token) expect([...table.keys()]).toEqual(['a1', 'a2']);
  }),
);

it('readers get nothing after a logout, even if an earlier call renews their login', () =>
  withPage(async ({ world, page, write }) => {
    const seen = await page.read({ since: 'now' });
    page.tokenDelayMs = 2000;
    for (const calls = page.tokenCalls; page.tokenCalls === calls;) await world.pause(100);
    page.token = LOGGED_OUT;
    await Promise.all([page.kafka.reauthenticate(), write('a2')]);
    await world.pause(100);
    expect(seen).toEqual([REJECTED]);
  }));

it('getToken is not called after close(), not even by those who were waiting for their turn', () =>
  withPage(async ({ world, page }) => {
    await page.table();
    page.tokenDelayMs = 1000;
    void page.kafka.reauthenticate();
    await world.pause(100);
    void page.kafka.reauthenticate();
    await page.kafka.close();
    const before = page.tokenCalls;
    await page.kafka.reauthenticate();
    await world.pause(60_000);
    expect(page.tokenCalls).toBe(before);
  }));

it('reauthenticate() asks for no token that a closing client does not need', () =>
  withPage(async ({ page }) => {
    await Promise.all([page.kafka.close(), page.kafka.reauthenticate()]);
    expect(page.tokenCalls).toBe(0);
  }));

it.each(['shop', 'other'])(
  'earlier sends finish with their login, and later ones have that of %s',
  (user) =>
    withPage(async ({ page }) => {
      const topic = page.kafka.topic(TOPIC, { producer: { lingerMs: 1000 } });
      await Promise.all([topic.send({ key: 'a1', value: 1 }), page.send('a1')]);
      const earlier = topic.send({ key: 'a2', value: 1 });
      await page.logIn('b', user);
      await earlier;
      expect([await page.send('b2'), await page.send('a3')]).toEqual([
        'sent',
        'KafkaJSProtocolError',
      ]);
    }),
);

it.each(
  [true, false].flatMap((hasSent) => [
    { hasSent, letters: 'a', user: 'shop', outcome: 'sent' },
    { hasSent, letters: 'a', user: 'other', outcome: REJECTED },
    { hasSent, letters: 'ab', user: 'shop', outcome: REJECTED },
  ]),
)('a send from offline goes out only as its own user: %j', ({ hasSent, letters, user, outcome }) =>
  withPage(async ({ world, page, stored }) => {
    await (hasSent ? page.send('a1') : page.table());
    page.token = new Error('Offline.');
    page.cut();
    await world.pause(100);
    const earlier = [page.send('a2'), page.send('a3')];
    await world.pause(5000);
    await page.logIn(letters, user);
    expect(await Promise.all([...earlier, page.send('a4')])).toEqual([outcome, outcome, 'sent']);
    expect(await stored()).toBe(outcome === 'sent' ? 'a1 a2 a3 a4 b1 c1' : 'a1 a4 b1 c1');
  }),
);

it.each([
  ['other', 'sent'],
  ['shop', REJECTED],
])("a second user's first send goes out only as that user (next login: %s)", (user, outcome) =>
  withPage(async ({ world, page }) => {
    await page.send('a1');
    page.token = LOGGED_OUT;
    await page.kafka.reauthenticate();
    await world.pause(1000);
    await page.logIn('a', 'other');
    const sent = page.send('a2');
    await page.logIn('a', user);
    expect(await sent).toBe(outcome);
  }),
);

it("a page's first send does not go out as a user who logs in before it connects", () =>
  withPage(async ({ page, stored }) => {
    await page.table();
    const sent = page.send('a2');
    await page.logIn('a', 'other');
    expect([await sent, await page.send('a3')]).toEqual([REJECTED, 'sent']);
    expect(await stored()).toBe('a1 a3 b1 c1');
  }));

it('a send in flight is not retried as the new user', () =>
  withPage(async ({ world, page }) => {
    await page.send('a1');
    world.simulation.suspendNode(hostOf(1));
    const earlier = page.send('a2');
    await world.pause(100);
    const loggedIn = page.logIn('a', 'other');
    page.cut();
    world.simulation.resumeNode(hostOf(1));
    await loggedIn;
    expect([await earlier, await page.send('a3')]).toEqual(['FlotillaOutcomeUnknown', 'sent']);
  }));

it('nothing uses the previous login if reauthenticate() gets no token', () =>
  withPage(async ({ world, page }) => {
    await page.send('a1');
    page.token = new Error('502');
    await page.kafka.reauthenticate();
    const sent = page.send('b2');
    await world.pause(1000);
    page.grant('b');
    expect(await sent).toBe('sent');
  }));

it.each(['shop', 'other'])('a group member and its transaction continue as user %s', (sub) =>
  withPage(async ({ world, page, write }) => {
    page.token = unsignedToken({ sub: 'shop' });
    const topic = page.kafka.topic(TOPIC);
    const producer = page.kafka.producer({ transactionalId: 'copy' });
    await producer.connect();
    const seen: unknown[] = [];
    await topic.consumer({ groupId: 'copy', fromBeginning: false }).run(async ({ key }) => {
      if (seen.push(key) > 1) return;
      await producer.transaction(async (transaction) => {
        void topic.send({ key: 'before', value: 1, partition: 0 }, { transaction });
        page.token = unsignedToken({ sub });
        await page.kafka.reauthenticate();
        await topic.send({ key: 'after', value: 1, partition: 0 }, { transaction });
      });
    });
    await write('a2');
    await world.pause(40_000);
    expect(seen).toEqual(['a2', 'before', 'after']);
  }),
);

it('ready rejects with an AbortError if a table or a read is closed first', () =>
  withPage(async ({ page }) => {
    for (const reader of [page.kafka.table(TOPIC), page.kafka.read(TOPIC)]) {
      const { ready } = reader;
      await reader[Symbol.asyncDispose]();
      await expect(ready).rejects.toMatchObject({ name: 'AbortError' });
    }
  }));

it('outside a web page, a path is rejected as a broker address', () =>
  withPage(({ world }) =>
    expect(new Page(world, { brokers: ['/flotilla'], retry: {} }).table()).rejects.toThrow(
      'not a broker address',
    ),
  ));
