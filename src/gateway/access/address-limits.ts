/**
 * Limits how many connections each client address may keep open to a gateway, and how many it may
 * open per second.
 */
import type { Clock } from '../../platform/clock.ts';

export interface AddressLimitsOptions {
  /**
   * The maximum number of open connections from one address. Note that behind a load balancer, all
   * clients may share one address.
   */
  readonly connectionsPerAddressMax: number;
  /** The maximum number of new connections per second from one address. */
  readonly newConnectionsPerAddressMax: number;
}

const SECOND_MS = 1000;

export class AddressLimits {
  private readonly options: AddressLimitsOptions;
  private readonly clock: Clock;
  private readonly open = new Map<string, number>();
  /** Connections opened since `secondBeganMs`, by address. The map is emptied each second, so it stays small. */
  private readonly opened = new Map<string, number>();
  private secondBeganMs = -Infinity;

  constructor(options: AddressLimitsOptions, clock: Clock) {
    this.options = options;
    this.clock = clock;
  }

  /**
   * Returns the reason to reject a new connection from this address, or undefined if it is allowed.
   */
  refusalOf(address: string): string | undefined {
    const { connectionsPerAddressMax, newConnectionsPerAddressMax } = this.options;
    const open = this.open.get(address) ?? 0;
    if (open >= connectionsPerAddressMax) {
      return `There are ${open} connections from your address, the maximum.`;
    }
    this.recount();
    const opened = this.opened.get(address) ?? 0;
    if (opened < newConnectionsPerAddressMax) return undefined;
    return `Your address opened ${opened} connections within a second, the maximum; try again later.`;
  }

  /** Counts a new connection. Call the returned function once, when the connection has ended. */
  enter(address: string): () => void {
    this.recount();
    this.open.set(address, (this.open.get(address) ?? 0) + 1);
    this.opened.set(address, (this.opened.get(address) ?? 0) + 1);
    return () => {
      const left = this.open.get(address)! - 1;
      if (left > 0) this.open.set(address, left);
      else this.open.delete(address);
    };
  }

  private recount(): void {
    const nowMs = this.clock.monotonic();
    if (nowMs - this.secondBeganMs < SECOND_MS) return;
    this.secondBeganMs = nowMs;
    this.opened.clear();
  }
}
