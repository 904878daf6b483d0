/**
 * Tracks each client's usage of this broker and computes its throttle time. As in Kafka, the most
 * specific quota applies: user and client id first, then user, then client id. All connections that
 * match a quota share it.
 */
import type { Quota, QuotaEntity, QuotaLimit } from '../../../model/quotas.ts';
import { grantedRate } from '../../../model/token-permission-restrictions.ts';
import type { Grant } from '../../../model/principal.ts';
import type { Clock } from '../../../platform/clock.ts';
import { NAME_LENGTH_MAX } from './validate-quota.ts';
import { QUOTA_KIND, quotaKey, readQuotas } from './quota-entries.ts';

export interface QuotaSource {
  entries(kind: string): ReadonlyMap<string, Uint8Array>;
  /**
   * Returns a new object after each change to the metadata entries of this kind, so that callers
   * can detect changes by comparing references.
   */
  entriesVersion(kind: string): object;
}

export interface QuotaClient {
  readonly user: string;
  readonly clientId: string;
  /** The permissions that the client's OAuth token grants. */
  readonly grants?: readonly Grant[] | undefined;
}

/**
 * A client's usage of one quota. `debt` is the usage as of the time `atMs`. It grows with each
 * request, and decreases over time at the rate that the quota allows.
 */
interface Account {
  debt: number;
  atMs: number;
  /** When the debt will be zero. */
  repaidMs: number;
}

interface Found {
  readonly perSecond: number;
  readonly account: Account;
}

const SECOND_MS = 1000;
/** The burst that a client may use without being throttled, in seconds of its quota. */
const BURST_S = 1;
/** The longest step of a wait. Delaying a response for longer could make the client time out. */
export const THROTTLE_MS_MAX = 10_000;
/** The longest throttle time of `useCapped`. It matches Kafka's for `request_percentage`. */
const CAP_MS = 1000;
/**
 * The maximum number of accounts, which needs a bound because a client can choose any client id.
 * At the limit, the half with the least debt is dropped.
 */
const ACCOUNTS_MAX = 10_000;

export class ClientQuotas {
  private readonly source: () => QuotaSource;
  private readonly clock: Pick<Clock, 'monotonic'>;
  private version: object | undefined;
  private quotas = new Map<string, Quota>();
  private accounts = new Map<string, Account>();
  /** Caches the quotas of each client, because every request needs them. Null means no quota. */
  private found = new Map<string, Partial<Record<QuotaLimit, Found | null>>>();

  constructor(source: () => QuotaSource, clock: Pick<Clock, 'monotonic'>) {
    this.source = source;
    this.clock = clock;
  }

  get areSet(): boolean {
    this.refresh();
    return this.quotas.size > 0;
  }

  /**
   * Records usage, in bytes or in milliseconds of thread time, and returns the throttle time in
   * milliseconds. A negative amount is a refund. The debt has no upper limit, so the caller must
   * stop serving the client for that time.
   */
  use(client: QuotaClient, limit: QuotaLimit, amount: number): number {
    const waitMs = amount === 0 ? 0 : this.charge(this.applicable(client, limit), amount, Infinity);
    return amount > 0 ? waitMs : 0;
  }

  /**
   * Like `use`, for a caller that keeps serving the client. Usage beyond the cap is not recorded,
   * because the debt could otherwise grow forever.
   */
  useCapped(client: QuotaClient, limit: QuotaLimit, amount: number): number {
    if (amount <= 0) return 0;
    return Math.min(this.charge(this.applicable(client, limit), amount, CAP_MS), CAP_MS);
  }

  /** The time until the client is within its quota again. */
  throttleMs(client: QuotaClient, limit: QuotaLimit): number {
    return this.charge(this.applicable(client, limit), 0, Infinity);
  }

  /** The client's quota, or Infinity if it has none. */
  perSecond(client: QuotaClient, limit: QuotaLimit): number {
    return Math.min(...this.applicable(client, limit).map(({ perSecond }) => perSecond));
  }

  private charge(found: readonly Found[], amount: number, capMs: number): number {
    let waitMs = 0;
    for (const { perSecond, account } of found) {
      const nowMs = this.clock.monotonic();
      const before = Math.max(account.debt - (perSecond * (nowMs - account.atMs)) / SECOND_MS, 0);
      const debtMax = Math.max(before, perSecond * (BURST_S + capMs / SECOND_MS));
      account.debt = Math.min(Math.max(before + amount, 0), debtMax);
      account.atMs = nowMs;
      account.repaidMs = nowMs + (account.debt * SECOND_MS) / perSecond;
      const beyond = account.debt - perSecond * BURST_S;
      waitMs = Math.max(waitMs, Math.ceil((beyond * SECOND_MS) / perSecond));
    }
    return waitMs;
  }

  private applicable(client: QuotaClient, limit: QuotaLimit): Found[] {
    this.refresh();
    return [this.find(client, limit), this.granted(client, limit)].filter(
      (one) => one !== undefined,
    );
  }

  private granted({ user, grants }: QuotaClient, limit: QuotaLimit): Found | undefined {
    if (grants === undefined || limit === 'request_percentage') return undefined;
    const perSecond = grantedRate(grants, limit === 'producer_byte_rate' ? 'write' : 'read');
    if (perSecond === Infinity) return undefined;
    return { perSecond, account: this.accountOf(`${limit} ${JSON.stringify([user, grants])}`) };
  }

  private find({ user, clientId: whole }: QuotaClient, limit: QuotaLimit): Found | undefined {
    // Truncate a long client id to save memory in the cache. Keep one character more than
    // NAME_LENGTH_MAX, so that the truncated id is still too long to match the client id of any
    // quota.
    const clientId = whole.slice(0, NAME_LENGTH_MAX + 1);
    const key = `${user.length} ${user} ${clientId}`;
    let known = this.found.get(key);
    if (known === undefined) {
      if (this.found.size >= ACCOUNTS_MAX) this.found = new Map();
      known = {};
      this.found.set(key, known);
    }
    if (known[limit] === undefined) known[limit] = this.lookUp({ user, clientId }, limit) ?? null;
    return known[limit] ?? undefined;
  }

  private lookUp({ user, clientId }: QuotaClient, limit: QuotaLimit): Found | undefined {
    const wanted: readonly QuotaEntity[] = [
      { user, clientId },
      { user, clientId: null },
      { user },
      { user: null, clientId },
      { user: null, clientId: null },
      { user: null },
      { clientId },
      { clientId: null },
    ];
    for (const entity of wanted) {
      const value = this.quotas.get(quotaKey(entity))?.limits[limit];
      if (value === undefined) continue;
      const perSecond = limit === 'request_percentage' ? (value / 100) * SECOND_MS : value;
      const names = {
        ...('user' in entity ? { user } : {}),
        ...('clientId' in entity ? { clientId } : {}),
      };
      return { perSecond, account: this.accountOf(`${limit} ${quotaKey(names)}`) };
    }
    return undefined;
  }

  private accountOf(key: string): Account {
    let account = this.accounts.get(key);
    if (account === undefined) {
      if (this.accounts.size >= ACCOUNTS_MAX) {
        const byDebt = [...this.accounts].sort(([, a], [, b]) => b.repaidMs - a.repaidMs);
        this.accounts = new Map(byDebt.slice(0, ACCOUNTS_MAX / 2));
        this.found = new Map();
      }
      account = { debt: 0, atMs: this.clock.monotonic(), repaidMs: 0 };
      this.accounts.set(key, account);
    }
    return account;
  }

  private refresh(): void {
    const source = this.source();
    const version = source.entriesVersion(QUOTA_KIND);
    if (version === this.version) return;
    this.version = version;
    this.quotas = new Map(readQuotas(source).map((quota) => [quotaKey(quota), quota]));
    this.found = new Map();
  }
}
