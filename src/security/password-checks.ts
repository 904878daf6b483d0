/**
 * Checks passwords that clients send in clear text. Hashing occupies a thread of Node's pool for
 * milliseconds, and disk I/O needs the same threads. So only one check runs at a time, and the
 * number of waiting checks per address is limited.
 */
import { createHmac, randomBytes, timingSafeEqual } from 'node:crypto';
import { BrokerError } from '../model/errors.ts';
import {
  SCRAM_MECHANISMS,
  type ScramMechanism,
  type Users,
} from '../model/scram-user-credentials.ts';
import { scramKeysOf } from '../protocol/scram-keys.ts';
import { decoyOf } from './decoy-credentials.ts';
import { saltedPassword } from './scram-password-hashing.ts';

export type PasswordOutcome = 'right' | 'wrong' | 'unknown-user';

const WAITING_MAX = 2000;
const WAITING_OF_ADDRESS_MAX = 500;
const REMEMBERED_MAX = 10_000;

export class PasswordChecks {
  private readonly users: Users;
  private last: Promise<unknown> = Promise.resolve();
  private waiting = 0;
  private readonly waitingOf = new Map<string, number>();
  /**
   * A cache of the passwords that were found to be correct, stored as HMACs with a secret that only
   * this process has. It avoids repeating the slow check when many clients reconnect at once or log
   * in with every request.
   */
  private readonly remembered = new Set<string>();
  /** The checks in progress. Clients that log in with the same password share one. */
  private readonly pending = new Map<string, Promise<boolean>>();
  private readonly cacheSecret = randomBytes(32);

  constructor(users: Users) {
    this.users = users;
  }

  /** Rejects with a BrokerError when too many password checks are already queued. */
  async check(user: string, password: string, address: string): Promise<PasswordOutcome> {
    const known = SCRAM_MECHANISMS.map((mechanism) => {
      return { mechanism, credential: this.users.find({ user, mechanism }) };
    }).find(({ credential }) => credential !== undefined);
    const mechanism = known?.mechanism ?? this.usualMechanism();
    const credential = known?.credential ?? decoyOf(this.users, { user, mechanism });
    const memory = this.cacheKeyOf(password, credential.storedKey);
    if (this.remembered.has(memory)) return 'right';
    const verify = async (): Promise<boolean> => {
      const salted = await saltedPassword(mechanism, password, credential);
      const { storedKey } = await scramKeysOf(mechanism, salted);
      const isSame = timingSafeEqual(storedKey, credential.storedKey);
      if (isSame && known !== undefined) this.remember(memory);
      return isSame;
    };
    if (!this.pending.has(memory)) {
      const check = this.queued(address, verify).finally(() => this.pending.delete(memory));
      this.pending.set(memory, check);
    }
    const isRight = await this.pending.get(memory);
    if (known === undefined) return 'unknown-user';
    return isRight ? 'right' : 'wrong';
  }

  private usualMechanism(): ScramMechanism {
    const [first] = SCRAM_MECHANISMS;
    return SCRAM_MECHANISMS.find((one) => this.users.sample(one) !== undefined) ?? first;
  }

  /**
   * Returns the key under which a successful password check is cached. It depends on the user's
   * SCRAM StoredKey, so the cached result stops matching when the password is changed.
   */
  private cacheKeyOf(password: string, storedKey: Uint8Array): string {
    return createHmac('sha256', this.cacheSecret)
      .update(storedKey)
      .update(password)
      .digest('base64');
  }

  private remember(memory: string): void {
    if (this.remembered.size >= REMEMBERED_MAX) {
      const [oldest] = this.remembered;
      this.remembered.delete(oldest!);
    }
    this.remembered.add(memory);
  }

  private async queued<T>(address: string, work: () => Promise<T>): Promise<T> {
    const ofAddress = this.waitingOf.get(address) ?? 0;
    if (this.waiting >= WAITING_MAX || ofAddress >= WAITING_OF_ADDRESS_MAX) {
      throw new BrokerError(
        'THROTTLING_QUOTA_EXCEEDED',
        'Too many clients are logging in; try again.',
      );
    }
    this.waiting += 1;
    this.waitingOf.set(address, ofAddress + 1);
    const mine = this.last.then(work);
    this.last = mine.catch(() => undefined);
    try {
      return await mine;
    } finally {
      this.waiting -= 1;
      const left = this.waitingOf.get(address)! - 1;
      if (left === 0) this.waitingOf.delete(address);
      else this.waitingOf.set(address, left);
    }
  }
}
