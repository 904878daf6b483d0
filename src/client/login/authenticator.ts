/**
 * Authenticates connections, and re-authenticates them before the login expires.
 *
 * The credentials are requested from the application before the connection is opened, because the
 * broker soon closes a connection that has not authenticated.
 */
import type { Clock, Timer } from '../../platform/clock.ts';
import { BrokerError } from '../../model/errors.ts';
import type { flotilla } from '../../protocol/generated/flotilla.js';
import type { BrokerClient } from '../connection/broker-client.ts';
import type { LoginOptions } from '../types/authentication-options.ts';
import { refused, type Mechanism, type Messages, SessionEnded } from './sasl-exchange.ts';
import { type Duration, toMs } from '../../model/duration.ts';

type HelloResponse = flotilla.v1.HelloResponse.$Properties;

/** Throws if this is the wrong cluster. */
type ClusterCheck = (clusterId: string) => void;

export interface LoginListener {
  /** Called before a token is sent. `client` is set for a renewal. A throw fails the attempt. */
  readonly received: (token: string | undefined, client?: BrokerClient) => void;
  /** Called when the broker has answered a renewal, or has failed to. */
  readonly renewed: (client: BrokerClient, error?: Error) => void;
}

export interface LoginSettings extends LoginOptions {
  readonly listener?: LoginListener;
  /** See `Logins.ask`. */
  readonly ask?:
    | ((request: () => Promise<Mechanism>, signal?: AbortSignal) => Promise<Mechanism>)
    | undefined;
  readonly clock: Clock;
  /**
   * Called when re-authentication fails. The client keeps retrying for as long as the old login is
   * valid.
   */
  readonly loginFailed?: ((error: Error) => void) | undefined;
}

const TIMEOUT_MS = 10_000;
const THRESHOLD_MS = 10_000;
const RENEW_MS_MIN = 1000;
const NO_BYTES = new Uint8Array();

export class Authenticator {
  private readonly settings: LoginSettings;
  private readonly first: Mechanism;
  private readonly check: ClusterCheck | undefined;

  private constructor(settings: LoginSettings, first: Mechanism, check?: ClusterCheck) {
    this.settings = settings;
    this.first = first;
    this.check = check;
  }

  static async prepare(
    settings: LoginSettings,
    known?: Mechanism,
    signal?: AbortSignal,
  ): Promise<Authenticator> {
    const first = known ?? (await mechanismOf(settings, signal));
    settings.listener?.received(first.token);
    return new Authenticator(settings, first);
  }

  /**
   * Returns a login that keeps the token out of the hello request, which costs a round trip. It then
   * reaches neither a server that is no broker, nor a cluster that fails `check`. However, a listener
   * that requires a login names its cluster only afterward.
   */
  afterCheck(check: ClusterCheck): Authenticator {
    return new Authenticator(this.settings, this.first, check);
  }

  /**
   * Sends the hello request that opens a connection, and then authenticates. A client with
   * credentials calls this instead of `BrokerClient.sendHello`. Returns the broker's hello response
   * for the authenticated connection. Calls `loginStarted` before a SASL exchange.
   */
  async sendHello(
    client: BrokerClient,
    clientVersion: string,
    loginStarted?: () => void,
  ): Promise<HelloResponse> {
    const { token } = this.first;
    const isInHello = token && !this.check;
    let hello = await client.sendHello(
      clientVersion,
      isInHello ? { token } : { willAuthenticate: true },
    );
    if (hello.clusterId) this.check?.(hello.clusterId);
    // A listener without logins ignores a token, but other credentials are an error there.
    if (!token || !hello.clusterId) {
      loginStarted?.();
      hello = await exchange(client, this.first, hello);
    }
    // There is nothing to renew if the listener does not authenticate clients.
    if (hello.login) client.login = new ConnectionLogin(this.settings, client, token, hello);
    return hello;
  }
}

class ConnectionLogin {
  token: string | undefined;
  private readonly settings: LoginSettings;
  private readonly client: BrokerClient;
  private timer: Timer | undefined;
  /** The broker takes one exchange at a time. */
  private last: Promise<unknown> = Promise.resolve();

  constructor(
    settings: LoginSettings,
    client: BrokerClient,
    token: string | undefined,
    hello: HelloResponse,
  ) {
    this.settings = settings;
    this.client = client;
    this.token = token;
    this.renewInTime(hello);
    void client.closed.then(() => this.timer?.cancel());
  }

  renew(): Promise<void> {
    const renewed = this.last.then(() => this.logIn());
    this.last = renewed.catch(() => undefined);
    return renewed;
  }

  private async logIn(): Promise<void> {
    const { settings, client } = this;
    if (client.isClosed) return;
    const mechanism = await mechanismOf(settings).catch((error: unknown) => {
      if (error instanceof SessionEnded) void client.close();
      throw error;
    });
    settings.listener?.received(mechanism.token, client);
    const hello = await exchange(client, mechanism).catch((error: Error) => {
      settings.listener?.renewed(client, error);
      throw error;
    });
    this.token = mechanism.token;
    this.renewInTime(hello);
    settings.listener?.renewed(client);
  }

  private renewInTime({ login }: HelloResponse): void {
    const lifetimeMs = login?.lifetimeMs;
    if (!lifetimeMs) return this.timer?.cancel();
    const thresholdMs = msOf(this.settings.reauthenticationThreshold, THRESHOLD_MS);
    const marginMs = Math.min(Math.max(thresholdMs, lifetimeMs / 10), lifetimeMs / 2);
    this.renewAfter(lifetimeMs - marginMs, marginMs / 4);
  }

  private renewAfter(delayMs: number, retryMs: number): void {
    const { settings, client } = this;
    this.timer?.cancel();
    if (client.isClosed) return;
    this.timer = settings.clock.setTimer(Math.max(delayMs, RENEW_MS_MIN), () => {
      this.renew().catch((error: Error) => {
        if (!client.isClosed) settings.loginFailed?.(error);
        this.renewAfter(retryMs, retryMs);
      });
    });
  }
}

function msOf(given: Duration | undefined, usualMs: number): number {
  return Number.isNaN(given) ? usualMs : toMs(given ?? usualMs);
}

/**
 * Chooses the SASL mechanism, and gets a token from the application if one is needed.
 *
 * Any failure is reported as a BrokerError. If the application's token callback throws or times
 * out, the error is retriable, because the failure might be temporary. The application ends
 * its session with an error that has `retriable: false`.
 */
export function mechanismOf(settings: LoginSettings, signal?: AbortSignal): Promise<Mechanism> {
  const request = (): Promise<Mechanism> => chooseInTime(settings);
  return settings.ask?.(request, signal) ?? request();
}

async function chooseInTime(settings: LoginSettings): Promise<Mechanism> {
  const { clock, authenticationTimeout } = settings;
  const timeoutMs = msOf(authenticationTimeout, TIMEOUT_MS);
  let timer: Timer | undefined;
  const timeout = new Promise<never>((_, reject) => {
    const error = new Error(`no response for ${timeoutMs} ms`);
    timer = clock.setTimer(timeoutMs, () => reject(error));
  });
  try {
    return await Promise.race([chooseMechanism(settings), timeout]);
  } catch (error) {
    if (error instanceof BrokerError) throw error;
    const { message, retriable } = error as Error & { retriable?: unknown };
    if (retriable === false) throw new SessionEnded(`The session has ended: ${message}`);
    throw new BrokerError(
      'NETWORK_EXCEPTION',
      `The application could not get a token: ${message}.`,
    );
  } finally {
    timer?.cancel();
  }
}

async function exchange(
  client: BrokerClient,
  mechanism: Mechanism,
  offer?: HelloResponse,
): Promise<HelloResponse> {
  const offered = offer?.mechanisms ?? [];
  if (offer && !offered.length) {
    throw refused('This listener does not support SASL; remove sasl, or connect to one that does.');
  }
  if (offer && !offered.includes(mechanism.name)) {
    // Fail before any secret is sent.
    throw refused({
      reason: 'mechanism-not-offered',
      message: `This listener does not offer ${mechanism.name}, but ${offered.join(', ')}.`,
    });
  }
  const messages = mechanism.begin();
  let message = await messages.next(NO_BYTES);
  for (;;) {
    if (message.done) throw refused('The broker sent an unexpected SASL challenge.');
    const response = await client.authenticate({ mechanism: mechanism.name, data: message.value });
    message = await messages.next(response.data ?? NO_BYTES);
    if (response.hello && message.done) return response.hello;
  }
}

// Chooses the SASL mechanism that matches the credentials that the application provides.

const encoder = new TextEncoder();

/**
 * Returns the SASL mechanism for the configured credentials. For token authentication, each call
 * asks the application for its current token.
 */
async function chooseMechanism({ sasl, getToken }: LoginOptions): Promise<Mechanism> {
  if (!sasl) return bearer(await getToken!());
  if (sasl.mechanism === 'oauthbearer') return bearer((await sasl.oauthBearerProvider()).value);
  const name = upperCase(sasl.mechanism);
  const { username, password } = sasl;
  if (name !== 'PLAIN' && name !== 'SCRAM-SHA-256' && name !== 'SCRAM-SHA-512') {
    throw refused(
      `sasl.mechanism must be plain, scram-sha-256, scram-sha-512 or oauthbearer, not "${name}".`,
    );
  }
  if (!username || !password) throw refused('sasl needs a username and a password.');
  if (name === 'PLAIN') return { name, begin: () => once(`\u0000${username}\u0000${password}`) };
  // Most pages log in with a token.
  const { scram } = await import('./scram.ts');
  return { name, begin: () => scram(name.slice(6), username, password) };
}

function bearer(token: string): Mechanism {
  if (typeof token !== 'string' || token === '')
    throw refused('The application returned no token.');
  const begin = () => once(`n,,\u0001auth=Bearer ${token}\u0001\u0001`);
  return { name: 'OAUTHBEARER', token, begin };
}

async function* once(message: string): Messages {
  yield encoder.encode(message);
}

/** Accepts any value, because plain JavaScript callers may pass something other than a string. */
function upperCase(mechanism: unknown): string {
  return String(mechanism).toUpperCase();
}
