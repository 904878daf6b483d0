/**
 * Sends the requests of one transactional producer to random brokers, retries them, and sends late
 * duplicates of some.
 */
import type { Broker } from '../../../broker/broker.ts';
import { BrokerError, type ErrorName } from '../../../model/errors.ts';
import type { SimRandom } from '../../sim-random.ts';
import {
  checkRefusal,
  noteBroken,
  pause,
  within,
  type SwarmWorld,
} from '../shared-simulation-state.ts';

export interface Call<Answer> {
  readonly what: string;
  readonly send: (broker: Broker) => Promise<Answer>;
  /** The errors that this call may get, in addition to those for a fenced producer. */
  readonly mayBe?: readonly ErrorName[];
}

export type Result<Answer> =
  | { readonly answer: Answer }
  /**
   * The request did not succeed. `isCertain` is true if none of its attempts has taken effect or
   * ever will.
   */
  | { readonly answer?: undefined; readonly isCertain: boolean };

/**
 * How long to wait for a response before retrying. This is shorter than the brokers' timeouts, so a
 * retry can overtake the original request.
 */
const ANSWER_MS_MAX = 2500;
const FENCED: readonly ErrorName[] = ['PRODUCER_FENCED', 'INVALID_PRODUCER_EPOCH'];
const TOO_LATE: readonly ErrorName[] = [
  ...FENCED,
  'INVALID_TXN_STATE',
  'TRANSACTION_ABORTABLE',
  'OUT_OF_ORDER_SEQUENCE_NUMBER',
  'DUPLICATE_SEQUENCE_NUMBER',
];
/** After these errors, the request may still be in flight between two brokers. */
const MAY_COME_LATE: readonly ErrorName[] = ['NETWORK_EXCEPTION', 'REQUEST_TIMED_OUT'];

export class RetryingCaller {
  /** True if an earlier attempt may still arrive. */
  hasStragglers = false;
  private readonly world: SwarmWorld;
  private readonly random: SimRandom;

  constructor(world: SwarmWorld, random: SimRandom) {
    this.world = world;
    this.random = random;
  }

  /**
   * Sends a request and retries it. The result has no `answer` if the request fails with a
   * non-retriable error, or if the simulation run ends before a response arrives.
   */
  async ask<Answer>({ what, send, mayBe = [] }: Call<Answer>): Promise<Result<Answer>> {
    const { world, random } = this;
    for (let attempts = 0; !world.isOver; attempts += 1) {
      const broker = world.fleet.pick(random);
      const sent = broker && send(broker).then((answer) => ({ answer }), refusalOf);
      const outcome = sent && (await within(world, sent, ANSWER_MS_MAX));
      if (outcome !== undefined && 'answer' in outcome) return outcome;
      if (outcome !== undefined) checkRefusal(outcome, what, ...FENCED, ...mayBe);
      if (outcome?.retriable === false) return { isCertain: attempts === 0 };
      if (outcome === undefined || MAY_COME_LATE.includes(outcome.errorName)) {
        this.hasStragglers = true;
      }
      await pause(world, random.integer(5, 200));
    }
    return { isCertain: false };
  }

  /** Sends a delayed copy of the request, without waiting for the response. */
  sendLate({ what, send }: Call<unknown>): void {
    const { world, random } = this;
    world.simulation.after(random.integer(0, random.chance(0.7) ? 60 : 1500), () => {
      const broker = world.fleet.pick(random);
      if (broker === undefined || world.isOver) return;
      send(broker)
        .catch((error: unknown) => checkRefusal(error, `late ${what}`, ...TOO_LATE))
        .catch((error: unknown) => noteBroken(world, error));
    });
  }
}

function refusalOf(error: unknown): BrokerError {
  if (error instanceof BrokerError) return error;
  throw error;
}
