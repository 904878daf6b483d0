// Goal: the transaction coordinator responds like Kafka's in every state, and never lets two
// producers use the same transactional id at once.
// Method: the tests call the pure state transition functions directly. When a request has to wait
// for transaction markers, the test treats them as written immediately.
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { BrokerError } from '../../../../../src/model/errors.ts';
import type {
  ProducerIdentity,
  TransactionOutcome,
} from '../../../../../src/model/transaction-types.ts';
import {
  add,
  completed,
  end,
  expired,
  init,
  terminate,
  verify,
  type Context,
  type Step,
} from '../../../../../src/features/transactions/state/coordinator-state-transitions.ts';
import {
  isEnding,
  outcomeOf,
  type TransactionState,
} from '../../../../../src/features/transactions/state/transactional-id-state.ts';
import { ORDERS } from '../../../../support/transaction-samples.ts';

const transactionalId = 'pay';

class Coordinator {
  state: TransactionState | undefined;
  /** The outcome of each transaction whose markers were written, by its number. */
  readonly marked = new Map<number, TransactionOutcome>();
  private lastId = 0;

  init(current?: ProducerIdentity): ProducerIdentity {
    const request = {
      kind: 'init',
      transactionalId,
      timeoutMs: 1000,
      ...(current && { current }),
    } as const;
    return this.decide((state, at) => init(state, request, at));
  }

  add(producer: ProducerIdentity): number {
    return this.decide((state, at) => add(state, { ...producer, transactionalId }, [ORDERS], at));
  }

  end(
    producer: ProducerIdentity,
    outcome: TransactionOutcome,
    raisesEpoch = true,
  ): ProducerIdentity {
    const request = { kind: 'end', ...producer, transactionalId, outcome, raisesEpoch } as const;
    return this.decide((state, at) => end(state, request, at));
  }

  timeOut(): void {
    if (this.state?.phase === 'Ongoing') this.state = expired(this.state, 0);
  }

  writeMarkers(): void {
    if (this.state === undefined || !isEnding(this.state)) return;
    expect(this.marked.has(this.state.transactionNumber)).toBe(false);
    this.marked.set(this.state.transactionNumber, outcomeOf(this.state)!);
    this.state = completed(this.state, 0);
  }

  decide<Answer>(
    decision: (state: TransactionState | undefined, at: Context) => Step<Answer>,
  ): Answer {
    let freshProducerId: number | undefined;
    for (let steps = 0; steps < 4; steps += 1) {
      const step = decision(this.state, { nowMs: 0, freshProducerId });
      this.state = step.state ?? this.state;
      if (step.kind === 'answer') return step.answer;
      if (step.kind === 'wait') this.writeMarkers();
      else freshProducerId = this.lastId += 1;
    }
    throw new Error('a request does not come to an end');
  }
}

function attempt<T>(request: () => T): T | BrokerError {
  try {
    return request();
  } catch (error) {
    if (error instanceof BrokerError) return error;
    throw error;
  }
}

function shown(request: () => ProducerIdentity): string {
  const answer = attempt(request);
  return answer instanceof BrokerError
    ? answer.errorName
    : `${answer.producerId}/${answer.producerEpoch}`;
}

const at = (producerEpoch: number, producerId = 1) => ({ producerId, producerEpoch });

/**
 * Returns a coordinator whose producer is at epoch 1. `last` is the operation that bumped the epoch
 * from 0: InitProducerId, a commit or an abort.
 */
function after(last: 'init' | TransactionOutcome): Coordinator {
  const coordinator = new Coordinator();
  coordinator.init();
  if (last === 'init') coordinator.init(at(0));
  else {
    coordinator.add(at(0));
    coordinator.end(at(0), last);
    coordinator.writeMarkers();
  }
  return coordinator;
}

describe('InitProducerId', () => {
  test.each([
    ['no producer id or epoch', undefined, '1/2'],
    ['the current epoch', at(1), '1/2'],
    ['the previous epoch, in a retry', at(0), '1/1'],
    ['a later epoch', at(5), 'PRODUCER_FENCED'],
    ['a different producer id', at(1, 9), 'PRODUCER_FENCED'],
  ])(
    'checks the producer id and epoch in the request against the current ones (case: %s)',
    (_, named, answer) => {
      expect(shown(() => after('init').init(named))).toBe(answer);
    },
  );

  test('from a new producer fences the old producer, even if the old one retries its own requests', () => {
    const coordinator = after('commit');
    coordinator.init();
    for (const old of [at(0), at(1)]) {
      expect(shown(() => coordinator.init(old))).toBe('PRODUCER_FENCED');
      expect(shown(() => coordinator.end(old, 'abort'))).toBe('PRODUCER_FENCED');
    }
  });
});

describe('EndTxn when no transaction is open', () => {
  test.each([
    ['init', ['PRODUCER_FENCED', '1/2', 'PRODUCER_FENCED', 'INVALID_TXN_STATE']],
    ['abort', ['1/1', '1/2', 'INVALID_TXN_STATE', 'INVALID_TXN_STATE']],
    ['commit', ['INVALID_TXN_STATE', '1/2', '1/1', 'INVALID_TXN_STATE']],
  ] as const)(
    'after %s is rejected under KIP-890, unless it is a retry or it aborts at the current epoch',
    (last, answers) => {
      const asked = (['abort', 'commit'] as const).flatMap((outcome) =>
        [at(0), at(1)].map((producer) => shown(() => after(last).end(producer, outcome))),
      );
      expect(asked).toEqual(answers);
    },
  );

  test.each([
    ['init', ['1/1', 'INVALID_TXN_STATE']],
    ['abort', ['1/1', 'INVALID_TXN_STATE']],
    ['commit', ['INVALID_TXN_STATE', '1/1']],
  ] as const)(
    'is accepted from a pre-KIP-890 producer only if it repeats the last outcome, where init counts as an abort (last operation: %s)',
    (last, answers) => {
      const outcomes = ['abort', 'commit'] as const;
      expect(
        outcomes.map((outcome) => shown(() => after(last).end(at(1), outcome, false))),
      ).toEqual(answers);
    },
  );
});

test('a partition is part of a transaction from the time it is added until the transaction commits or aborts', () => {
  const coordinator = after('init');
  const asked = (partition = ORDERS) =>
    attempt(() =>
      coordinator.decide((state) => verify(state, { ...at(1), transactionalId }, partition)),
    );
  expect(asked()).toMatchObject({ errorName: 'TRANSACTION_ABORTABLE' });
  coordinator.add(at(1));
  expect(asked()).toBe(1);
  expect(asked({ ...ORDERS, partition: 0 })).toMatchObject({ errorName: 'TRANSACTION_ABORTABLE' });
  coordinator.end(at(1), 'commit', false);
  expect(asked()).toMatchObject({ errorName: 'TRANSACTION_ABORTABLE' });
});

const ACTIONS = [
  'add',
  'add',
  'commit',
  'abort',
  'renew',
  'start',
  'timeout',
  'terminate',
  'markers',
] as const;

test('in any sequence of requests, replaced producers are fenced, and every acknowledged commit gets its commit markers', async () => {
  const step = fc.record({
    action: fc.constantFrom(...ACTIONS),
    who: fc.nat(1),
    isAnswerLost: fc.boolean(),
  });
  const stepSequence = fc.array(step, { maxLength: 30, size: 'max' });
  await fc.assert(
    fc.property(fc.constantFrom(0, 32_763), stepSequence, (firstEpoch, steps) => {
      const coordinator = new Coordinator();
      coordinator.init();
      coordinator.state = { ...coordinator.state!, producerEpoch: firstEpoch };
      const producers: { identity: ProducerIdentity; open?: number }[] = [
        { identity: at(firstEpoch) },
        { identity: at(0, 99) },
      ];
      const confirmed: number[] = [];
      let owner: number | undefined = 0;
      for (const { action, who, isAnswerLost } of steps) {
        const producer = producers[who]!;
        const { identity, open } = producer;
        if (action === 'timeout') coordinator.timeOut();
        else if (action === 'markers') coordinator.writeMarkers();
        else if (action === 'terminate') owner = coordinator.decide(terminate) ? undefined : owner;
        else if (action === 'start')
          [producers[who], owner] = [{ identity: coordinator.init() }, who];
        else {
          const answer = attempt(() => {
            if (action === 'add') return coordinator.add(identity);
            return action === 'renew'
              ? coordinator.init(identity)
              : coordinator.end(identity, action);
          });
          if (answer instanceof BrokerError) continue;
          expect(who).toBe(owner);
          if (typeof answer === 'number') producer.open = answer;
          else if (!isAnswerLost) {
            expect(answer.producerEpoch).toBeLessThan(32_767);
            if (action === 'commit') confirmed.push(open!);
            producers[who] = { identity: answer };
          }
        }
      }
      coordinator.writeMarkers();
      for (const number of confirmed) expect(coordinator.marked.get(number)).toBe('commit');
    }),
    { numRuns: 500 },
  );
});

test.each(['commit', 'abort'] as const)(
  'a delayed EndTxn (%s) from the previous transaction does not end the current one',
  (outcome) => {
    const coordinator = new Coordinator();
    const producer = coordinator.init();
    const request = {
      kind: 'end',
      ...producer,
      transactionalId,
      outcome,
      raisesEpoch: false,
    } as const;
    const endNumber = (transactionNumber: number) =>
      coordinator.decide((state, at) => end(state, { ...request, transactionNumber }, at));
    const first = coordinator.add(producer);
    endNumber(first);
    // A retry succeeds until the next transaction begins.
    expect(endNumber(first)).toEqual(producer);
    const second = coordinator.add(producer);
    expect(() => endNumber(first)).toThrow(
      expect.objectContaining({ errorName: 'TRANSACTION_ABORTABLE' }),
    );
    expect(coordinator.state?.phase).toBe('Ongoing');
    endNumber(second);
    expect(outcomeOf(coordinator.state!)).toBe(outcome);
  },
);
