import * as fc from 'fast-check';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { errorDoc } from '../../../src/model/generate-error-docs.ts';
import {
  BrokerError,
  ERRORS,
  errorNameOf,
  type ErrorName,
  type Written,
} from '../../../src/model/errors.ts';
import { nodeId, offset, term, uuid } from '../../../src/model/ids.ts';
import {
  ORIGIN,
  afterBatch,
  afterMarker,
  comparePositions,
  earlier,
  isAtOrBefore,
  isBefore,
  isSamePosition,
  later,
  position,
  showPosition,
} from '../../../src/model/log-position.ts';
import {
  METADATA_TOPIC,
  partitionKey,
  showTopicPartition,
  topicNameFault,
} from '../../../src/model/topic-partition.ts';

const positions = fc
  .tuple(fc.nat(5), fc.nat(3))
  .map(([nextOffset, ordinal]) => position(nextOffset, ordinal));

describe('log positions', () => {
  it('are totally ordered, first by offset and then by the ordinal that distinguishes Raft control entries at the same offset', async () => {
    await fc.assert(
      fc.property(positions, positions, positions, (a, b, c) => {
        const sign = Math.sign(comparePositions(a, b));
        expect(Math.sign(comparePositions(b, a))).toBe(sign === 0 ? 0 : -sign);
        expect(isBefore(a, b)).toBe(sign < 0);
        expect(isAtOrBefore(a, b)).toBe(sign <= 0);
        expect(isSamePosition(a, b)).toBe(sign === 0);
        expect(isBefore(later(a, b), earlier(a, b))).toBe(false);
        if (isAtOrBefore(a, b) && isAtOrBefore(b, c)) expect(isAtOrBefore(a, c)).toBe(true);
      }),
    );
    expect(isBefore(position(3, 9), position(4, 0))).toBe(true);
    expect(isBefore(position(3, 0), position(3, 1))).toBe(true);
  });

  it('advance after each record batch, and also after each Raft control entry', async () => {
    await fc.assert(
      fc.property(positions, fc.integer({ min: 1, max: 9 }), (start, count) => {
        expect(isBefore(start, afterBatch(start, count))).toBe(true);
        expect(isBefore(start, afterMarker(start))).toBe(true);
        expect(isBefore(afterMarker(start), afterBatch(start, count))).toBe(true);
      }),
    );
    expect(afterBatch(position(4, 2), 3)).toEqual(position(7, 0));
    expect(afterMarker(position(4, 2))).toEqual(position(4, 3));
    expect(showPosition(afterMarker(ORIGIN))).toBe('(0,1)');
  });

  it('cannot have a negative offset, or a negative or fractional count of Raft control entries', () => {
    expect(() => position(-1, 0)).toThrow('not negative');
    expect(() => position(0, -1)).toThrow('ordinal');
    expect(() => position(0, 0.5)).toThrow('ordinal');
    expect(() => afterBatch(ORIGIN, 0)).toThrow('at least one offset');
  });
});

describe('ids', () => {
  it('accept values at the limits of their valid range, and reject values outside it', () => {
    expect(nodeId(0)).toBe(0);
    expect(nodeId(0x7fff_ffff)).toBe(0x7fff_ffff);
    expect(term(0x7fff_ffff)).toBe(0x7fff_ffff);
    expect(offset(Number.MAX_SAFE_INTEGER)).toBe(Number.MAX_SAFE_INTEGER);
    for (const make of [nodeId, term, offset]) {
      for (const wrong of [-1, 0.5, NaN, Infinity, 2 ** 53]) expect(() => make(wrong)).toThrow();
    }
    expect(() => nodeId(0x8000_0000)).toThrow();
    expect(() => term(0x8000_0000)).toThrow();
    expect(() => uuid('not a uuid')).toThrow('base64url');
  });
});

describe('a topic name', () => {
  it.each(['a', 'A.b_c-9', '...', '_', METADATA_TOPIC, 'x'.repeat(249)])(
    'is accepted if it has only legal characters and a legal length (here %s)',
    (name) => {
      expect(topicNameFault(name)).toBeUndefined();
    },
  );

  it.each([
    ['', 'is empty'],
    ['.', 'is not allowed, because it refers to a directory'],
    ['..', 'is not allowed, because it refers to a directory'],
    ['x'.repeat(250), 'has 250 characters; the maximum is 249'],
    ['a/b', 'may contain only'],
    ['a b', 'may contain only'],
    ['a\0', 'may contain only'],
    ['a\n', 'may contain only'],
    ['ä', 'may contain only'],
  ])('is rejected if it breaks a naming rule (here %j)', (name, fault) => {
    expect(topicNameFault(name)).toContain(fault);
  });
});

describe('topic partitions', () => {
  it('are formatted as "topic/partition" for display and as "topicId:partition" for use as a key', () => {
    const topicId = uuid('AAAAAAAAAAAAAAAAAAAAAQ');
    expect(partitionKey({ topicId, partition: 3 })).toBe('AAAAAAAAAAAAAAAAAAAAAQ:3');
    expect(showTopicPartition({ topic: 'demo', partition: 3 })).toBe('demo/3');
  });
});

describe('errors', () => {
  it('each have a unique code and a readable message', () => {
    const rows = Object.values(ERRORS);
    expect(new Set(rows.map(({ code }) => code)).size).toBe(rows.length);
    for (const { message } of rows) expect(message).toMatch(/^[A-Za-z].*\.$/);
  });

  it('can be looked up by code, and an unknown code maps to UNKNOWN_SERVER_ERROR', () => {
    for (const [name, { code }] of Object.entries(ERRORS)) expect(errorNameOf(code)).toBe(name);
    expect(errorNameOf(31_999)).toBe('UNKNOWN_SERVER_ERROR');
  });

  // This list must be exact. If it lacks an error whose outcome is unknown, clients might retry and
  // write duplicates. If it includes an error that is safe to retry, clients give up needlessly.
  it('are marked as "maybe written" only if the write might have succeeded despite the error', () => {
    const names = (written: Written): string[] =>
      Object.entries(ERRORS).flatMap(([name, row]) => (row.written === written ? name : []));
    expect(names('maybe')).toEqual([
      'UNKNOWN_SERVER_ERROR',
      'REQUEST_TIMED_OUT',
      'NETWORK_EXCEPTION',
      'COORDINATOR_NOT_AVAILABLE',
      'NOT_COORDINATOR',
      'NOT_ENOUGH_REPLICAS_AFTER_APPEND',
      'KAFKA_STORAGE_ERROR',
    ]);
    expect(names('yes')).toEqual(['DUPLICATE_SEQUENCE_NUMBER']);
    expect(names('no')).toContain('NOT_LEADER_OR_FOLLOWER');
  });

  it('are all documented in docs/reference/errors.md', () => {
    const stale = 'run: npm run docs';
    const page = readFileSync(
      new URL('../../../docs/reference/errors.md', import.meta.url),
      'utf8',
    );
    expect(page, stale).toBe(errorDoc());
  });

  it('use the default message of their error code unless a custom message is given', () => {
    const name: ErrorName = 'NOT_ENOUGH_REPLICAS';
    const error = new BrokerError(name);
    expect([error.code, error.retriable, error.message]).toEqual([19, true, ERRORS[name].message]);
    expect(new BrokerError(name, 'Two of three are down.').message).toBe('Two of three are down.');
  });
});
