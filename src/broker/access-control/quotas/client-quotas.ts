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
import { QUOTA_KIND, quotaKey, readQuotas } from './store-quotas-in-metadata.ts';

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
}

interface Found {
  readonly perSecond: number;
  readonly account: Account;
}

const SECOND_MS = 1000;
/** The burst that a client may use without being throttled, in seconds of its quota. */
const BURST_S = 1;
/**
 * The maximum throttle time for each kind of quota. The maximum for `request_percentage` matches
 * Kafka's. The maximums for the byte rates are short enough that a throttled request does not time
 * out in the client.
 */
const WAIT_MS_MAX: Readonly<Record<QuotaLimit, number>> = {
  producer_byte_rate: 10_000,
  consumer_byte_rate: 10_000,
  request_percentage: 1000,
};
/**
 * The maximum number of per-client usage records. When the limit is reached, all of them are
 * cleared. Without a limit they could use unbounded memory, because a client can choose any client
 * id.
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
   * Records usage, in bytes or in milliseconds of thread time. Returns the throttle time in
   * milliseconds.
   */
  use(client: QuotaClient, limit: QuotaLimit, amount: number): number {
    this.refresh();
    if (amount <= 0) return 0;
    const [set, granted] = [this.find(client, limit), this.granted(client, limit)];
    return Math.max(
      set === undefined ? 0 : this.charge(set, limit, amount),
      granted === undefined ? 0 : this.charge(granted, limit, amount),
    );
  }

  /**
   * Returns how much the client's quota allows it to use during the maximum throttle time. For
   * example, a quota of 1 MB/s and a maximum throttle time of 10 s give 10 MB. A larger request
   * could not be throttled for long enough to enforce the quota.
   */
  atOnce(client: QuotaClient, limit: QuotaLimit): number {
    this.refresh();
    const rates = [this.find(client, limit), this.granted(client, limit)].map(
      (found) => found?.perSecond ?? Number.POSITIVE_INFINITY,
    );
    return (Math.min(...rates) * WAIT_MS_MAX[limit]) / SECOND_MS;
  }

  private charge({ perSecond, account }: Found, limit: QuotaLimit, amount: number): number {
    const nowMs = this.clock.monotonic();
    const repaid = (perSecond * (nowMs - account.atMs)) / SECOND_MS;
    const waitMsMax = WAIT_MS_MAX[limit];
    const debtMax = perSecond * (BURST_S + waitMsMax / SECOND_MS);
    account.debt = Math.min(Math.max(account.debt - repaid, 0) + amount, debtMax);
    account.atMs = nowMs;
    const beyond = account.debt - perSecond * BURST_S;
    return Math.max(0, Math.ceil((beyond * SECOND_MS) / perSecond));
  }

  private granted({ user, grants }: QuotaClient, limit: QuotaLimit): Found | undefined {
    const perSecond = limit === 'request_percentage' ? undefined : grantedRate(grants);
    if (perSecond === undefined) return undefined;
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
        this.accounts = new Map();
        this.found = new Map();
      }
      account = { debt: 0, atMs: this.clock.monotonic() };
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
