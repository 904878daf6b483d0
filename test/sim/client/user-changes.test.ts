// Goal: once `reauthenticate()` has resolved, nothing of the previous user is yielded, kept or sent,
// and a user who stays logged in loses no record.
// Method: seeded runs of logins, logouts, late tokens, outages and slow loops on one page. Each user
// has the keys that begin with their letter, and all share those with `s`. The broker therefore rejects
// a send that goes out as another user. Set LOGIN_SEEDS=1..1000 to run a range.
import { expect, it } from 'vitest';
import type { Table } from '../../../src/client/types.ts';
import type { Random } from '../../../src/platform/random.ts';
import { TOPIC } from '../../support/feed-world.ts';
import { LOGGED_OUT, type Page, type Rig, withPage } from './page.ts';

const [FIRST_SEED = 1, LAST_SEED = 12] = process.env['LOGIN_SEEDS']?.split('..').map(Number) ?? [];
const STEPS = 80;
const USERS = [
  { letter: 'a', sub: 'shop' },
  { letter: 'b', sub: 'shop' },
  { letter: 'c', sub: 'other' },
];

interface Session {
  /** Undefined after a logout. */
  readonly user: (typeof USERS)[number] | undefined;
  /** True once `reauthenticate` has resolved. */
  hasBegun: boolean;
  /** True once `getToken` has returned this user's token, or has said that there is no user. */
  isKnown: boolean;
}

class Run {
  readonly violations: string[] = [];
  private readonly rig: Rig;
  private readonly page: Page;
  private readonly random: Random;
  private session: Session = { user: USERS[0], hasBegun: true, isKnown: false };
  private readonly tables: Table[] = [];
  /** For each read that has not ended, the shared keys that it has yielded. */
  private readonly reads = new Set<string[]>();
  private readonly shared: string[] = [];
  private readonly pending: Promise<unknown>[] = [];
  private isBrokerDown = false;
  private isTokenServiceDown = false;
  private count = 0;

  constructor(rig: Rig) {
    this.rig = rig;
    this.page = rig.page;
    this.random = rig.world.simulation.random('user-changes');
    this.page.onToken = (token) => (this.session.isKnown ||= token === this.page.token);
    this.updateToken();
  }

  async step(): Promise<void> {
    const { page, rig } = this;
    await this.pick<() => unknown>([
      () => this.changeUser(),
      () => this.changeUser(),
      () => this.stayLoggedIn(),
      () => this.send(),
      () => this.send(),
      () => this.send(),
      () => this.read(),
      () => this.tables.push(page.kafka.table(TOPIC)),
      () => this.write(),
      () => page.cut(),
      () => (page.tokenDelayMs = this.pick([0, 0, 5, 300, 3000])),
      () => this.setTokenServiceDown(this.random.integer(0, 2) === 0),
      () => this.setBrokerDown(this.random.integer(0, 2) === 0),
    ])();
    this.checkTables();
    await rig.world.pause(this.pick([0, 0, 1, 5, 100, 1000]));
    this.checkTables();
  }

  async finish(): Promise<void> {
    await this.endOutages();
    await Promise.all(this.pending);
    await this.rig.world.pause(60_000);
    this.checkTables();
    for (const keys of this.reads) expect(keys.sort()).toEqual(this.shared.sort());
  }

  async write(): Promise<void> {
    if (this.isBrokerDown) return;
    const keys = Array.from('aaabbbcccs', (letter) => letter + (this.count += 1));
    this.shared.push(keys.at(-1)!);
    await this.rig.write(...keys);
  }

  private async changeUser(): Promise<void> {
    const user = this.pick([...USERS, undefined].filter((one) => one !== this.session.user));
    const session = { user, hasBegun: false, isKnown: user === undefined };
    this.session = session;
    this.updateToken();
    const changed = this.page.kafka.reauthenticate();
    if (this.random.integer(0, 3) === 0) {
      await this.rig.world.pause(this.pick([0, 2, 100]));
      this.stayLoggedIn();
    }
    const begun = changed.then(() => (session.hasBegun = true));
    // Earlier sends hold it up until the outage ends.
    if (!(await Promise.race([begun, this.rig.world.pause(10_000)]))) await this.endOutages();
    await begun;
  }

  /** As a listener for the `online` event does. */
  private stayLoggedIn(): void {
    this.pending.push(this.page.kafka.reauthenticate());
  }

  /** The manual asks for a token before a new user's first send. */
  private send(): void {
    const { session } = this;
    if (!session.user || !session.isKnown) return;
    const key = session.user.letter + (this.count += 1);
    const sent = this.page.send(key).then((outcome) => {
      if (outcome === 'KafkaJSProtocolError') this.violations.push(`${key} had another login`);
      else if (outcome === 'KafkaJSSASLAuthenticationError' && session === this.session)
        this.violations.push(`${key} failed, although its user is logged in`);
    });
    this.pending.push(sent);
  }

  private read(): void {
    const { kafka } = this.page;
    const { world } = this.rig;
    const pauseMs = this.pick([0, 20, 400]);
    const validate = (value: unknown) => world.pause(pauseMs).then(() => ({ value }));
    const schema = { '~standard': { version: 1, vendor: 'test', validate } } as const;
    const isTyped = this.random.integer(0, 1) === 0;
    const loop = isTyped ? kafka.topic(TOPIC, { schema }).read() : kafka.read(TOPIC);
    const beginMs = this.pick([0, 0, 2000]);
    const shared: string[] = [];
    const follow = async (): Promise<void> => {
      if (beginMs > 0) await loop.ready.then(() => world.pause(beginMs));
      for await (const { key } of loop) {
        if (this.isForeign(String(key))) this.violations.push(`a read yielded ${String(key)}`);
        if (String(key).startsWith('s')) shared.push(String(key));
        if (!isTyped) await world.pause(pauseMs);
      }
    };
    this.reads.add(shared);
    follow().catch((error: Error) => {
      this.reads.delete(shared);
      if (!error.message.includes(LOGGED_OUT.message)) this.violations.push(String(error));
    });
  }

  /** Until it has a token, a table cannot know that the user has changed. */
  private checkTables(): void {
    if (!this.session.isKnown) return;
    for (const table of this.tables) {
      const kept = keysIn(table).find((key) => this.isForeign(key));
      if (kept) this.violations.push(`a table kept ${kept}`);
    }
  }

  private isForeign(key: string): boolean {
    const { user, hasBegun } = this.session;
    return hasBegun && (!user || !`${user.letter}s`.includes(key[0]!));
  }

  private async endOutages(): Promise<void> {
    this.setTokenServiceDown(false);
    await this.setBrokerDown(false);
  }

  private setTokenServiceDown(isDown: boolean): void {
    this.isTokenServiceDown = isDown;
    this.updateToken();
  }

  private async setBrokerDown(isDown: boolean): Promise<void> {
    if (isDown === this.isBrokerDown) return;
    this.isBrokerDown = isDown;
    if (isDown) this.rig.world.cluster.kill(1);
    else await this.rig.world.start(1);
  }

  private updateToken(): void {
    const { user } = this.session;
    if (!user) this.page.token = LOGGED_OUT;
    else if (this.isTokenServiceDown) this.page.token = new Error('Offline.');
    else this.page.grant(`${user.letter}s`, user.sub);
  }

  private pick<T>(all: readonly T[]): T {
    return all[this.random.integer(0, all.length - 1)]!;
  }
}

/** A table that has failed throws. */
function keysIn(table: Table): string[] {
  try {
    return [...table.keys()];
  } catch {
    return [];
  }
}

const RANGE = Array.from({ length: LAST_SEED - FIRST_SEED + 1 }, (_, at) => FIRST_SEED + at);
/** With seed 64, a table's own call for a token fails after another connection's has succeeded. */
const SEEDS = [...new Set([...RANGE, 64])];

it.each(SEEDS)('no user gets the records of the previous one (seed %i)', (seed) =>
  withPage(async (rig) => {
    const run = new Run(rig);
    await run.write();
    for (let step = 0; step < STEPS; step += 1) await run.step();
    await run.finish();
    expect([...new Set(run.violations)]).toEqual([]);
    expect(rig.page.tokenCallsAtOnceMax).toBe(1);
  }, seed),
);
