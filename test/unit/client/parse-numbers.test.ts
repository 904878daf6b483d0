// Tests how the client parses numbers and times from plain JavaScript applications, which can pass
// a value of any type. Covers both the shared parser and the numeric options of each client.
import { describe, expect, it } from 'vitest';
import { KafkaCore } from '../../../src/client/kafka-core.ts';
import { Kafka } from '../../../src/client/kafka.ts';
import { nodePlatform } from '../../../src/client/node/node-platform.ts';
import { optionalNumber, toNumber, wholeNumber } from '../../../src/client/parse-numbers.ts';
import { retryOptions } from '../../../src/client/retry.ts';
import type { KafkaConfig } from '../../../src/client/types.ts';

const loose = (value: unknown): never => value as never;

describe('a numeric argument', () => {
  it.each([
    [5, 5],
    ['5', 5],
    [' 7 ', 7],
    [5n, 5],
    ['-1', -1],
    [1.5, 1.5],
    [new Date(1000), 1000],
    [{ toString: () => '12' }, 12],
    ['Infinity', Infinity],
  ])('is parsed from a valid value, such as %o', (given, expected) => {
    expect(toNumber(given)).toBe(expected);
  });

  it.each([null, undefined, '', ' ', [], {}, true, false, 'x', '5 s', Number.NaN])(
    'is not parsed from an invalid value, such as %o',
    (given) => {
      expect(toNumber(given)).toBeNaN();
      expect(() => wholeNumber('offset', given)).toThrow(/^Invalid offset '.*' \(\w+\)/);
    },
  );

  it('that must be a whole number is rejected if it is fractional, below its minimum, or not a safe integer', () => {
    expect(wholeNumber('offset', String(Number.MAX_SAFE_INTEGER))).toBe(Number.MAX_SAFE_INTEGER);
    for (const given of [1.5, -1, 2 ** 53, Infinity]) {
      expect(() => wholeNumber('offset', given, 0)).toThrow('a whole number of 0 or more');
    }
    expect(wholeNumber('timestamp', -1, -1)).toBe(-1);
  });
});

describe('an option', () => {
  const read = (lingerMs: unknown): number =>
    optionalNumber({ lingerMs: loose(lingerMs) }, 'lingerMs', 9);

  it('has its default when it is omitted, undefined or null', () => {
    expect(optionalNumber({}, 'lingerMs' as never, 9)).toBe(9);
    expect([read(undefined), read(null)]).toEqual([9, 9]);
  });

  it('accepts a numeric string, such as the value of an environment variable, but rejects an empty string', () => {
    expect(read('20')).toBe(20);
    expect(() => read('')).toThrow("Invalid lingerMs '' (string): it must be a number.");
    expect(() => read(Number(undefined))).toThrow("Invalid lingerMs 'NaN'");
  });

  it('is raised to its minimum if it is too low, and Infinity becomes Number.MAX_SAFE_INTEGER', () => {
    expect(read(-5)).toBe(0);
    expect(read(Infinity)).toBe(Number.MAX_SAFE_INTEGER);
  });

  it('that is null or undefined in a specific retry config is taken from the general retry config', () => {
    const special = loose({ retries: null, factor: '0.5', maxRetryTime: undefined });
    const general = { retries: 3, factor: 0, maxRetryTime: 10 };
    expect(retryOptions(general, null, special)).toEqual({
      retries: 3,
      factor: 0.5,
      maxRetryTime: 10,
    });
  });
});

describe('client options', () => {
  const config: KafkaConfig = { brokers: ['ws://127.0.0.1:1'], logLevel: 0 };
  const kafka = new Kafka(config, nodePlatform);
  const names = {
    Kafka: ['connectionTimeout', 'requestTimeout'],
    producer: [
      'metadataMaxAge',
      'maxInFlightRequests',
      'lingerMs',
      'batchBytes',
      'bufferBytesMax',
      'bufferWaitMsMax',
      'deliveryTimeoutMs',
    ],
    consumer: [
      'metadataMaxAge',
      'sessionTimeout',
      'rebalanceTimeout',
      'heartbeatInterval',
      'maxBytesPerPartition',
      'maxBytes',
    ],
  };
  const make = {
    Kafka: (options: object) => new KafkaCore({ ...config, ...options }, nodePlatform),
    producer: (options: object) => kafka.producer(options),
    consumer: (options: object) => kafka.consumer({ groupId: 'g', ...options }),
  };
  const cases = Object.entries(names).flatMap(([kind, options]) =>
    options.map((name) => [kind as keyof typeof names, name] as const),
  );

  it.each(cases)('accept null but reject an empty string (%s option %s)', (kind, name) => {
    expect(() => make[kind]({ [name]: '' })).toThrow(`Invalid ${name}`);
    expect(() => make[kind]({ [name]: null })).not.toThrow();
  });

  it.each(['Kafka', 'producer', 'consumer'] as const)(
    'inside the `retry` option of %s() are validated',
    (kind) => {
      expect(() => make[kind]({ retry: { retries: 'many' } })).toThrow("Invalid retries 'many'");
      expect(() => make[kind]({ retry: null })).not.toThrow();
    },
  );

  it('accept null or undefined for ssl, sasl and socketFactory', () => {
    expect(() => make.Kafka({ ssl: null, sasl: null, socketFactory: undefined })).not.toThrow();
  });
});
