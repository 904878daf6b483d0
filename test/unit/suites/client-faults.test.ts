// Goal: the fault matrix excuses only the outcome that a client's limit explains, up to its bound.
// Method: made-up reports of a probe and contents of partitions go through the real checks.
import { readFileSync } from 'node:fs';
import { afterEach, describe, expect, it, vi } from 'vitest';
import { ClientHistory, LOOKUP } from '../../suites/client-faults/client-history.ts';
import {
  CLIENT_LIMITS,
  findLimit,
  LOST_PER_PARTITION_MAX,
  SKIPPED_PER_STREAM_MAX,
} from '../../suites/client-faults/client-limits.ts';
import type { Role } from '../../suites/client-faults/commands.ts';
import { Matrix } from '../../suites/client-faults/matrix.ts';
import {
  lostRecords,
  unreadRecords,
  wrongTransactions,
  type Client,
  type Problem,
} from '../../suites/client-faults/problems.ts';
import { ROOT } from '../../tidy/sources.ts';

const TIMEOUT = 'KafkaJSConnectionError: Connection timeout';
const CLOSED = 'KafkaJSConnectionClosedError: Closed connection';

afterEach(() => vi.useRealTimers());

function report({ history }: Client, ...lines: string[]): void {
  for (const [event, ...words] of lines.map((line) => line.split(' '))) history.add(event!, words);
}

function clientOf(library: string, role: Role, ...lines: string[]): Client {
  const history = new ClientHistory();
  const client = { library, role, clientId: 'one', topic: 'orders', firstBroker: 1, history };
  report(client, ...lines);
  return client;
}

function verdictOf(fault: string, problems: readonly Problem[]): string {
  if (problems.length === 0) return 'ok';
  return problems.every((problem) => findLimit(fault, problem)) ? 'limit' : 'FAILED';
}

const stopOf = (client: Client): Problem[] => [
  { client, kind: 'stopped', error: client.history.stopped!.error },
];

/** The problems if readers get the record of transaction 0 so often in each partition. */
const withCopies = (client: Client, counts: string): Problem[] =>
  wrongTransactions(
    client,
    0,
    counts.split('+').map((count) => Array<string>(Number(count)).fill('0')),
  );

const recordsOf = (count: number): string[] => Array.from({ length: count }, (_, at) => `0 ${at}`);

describe('a transaction of kafkajs', () => {
  const failed = (call: string, error: string, library = 'kafkajs'): Client => {
    const text = `Error: ${call} failed: ${error}`;
    const aborted = call === 'commit' ? text : 'a send failed';
    return clientOf(library, 'transact', `aborted 0 ${aborted}`, `stopped ${text}`);
  };

  it.each([
    ['0+0+0', 'ok'],
    ['1+1+1', 'limit'],
    ['1+0+0', 'FAILED'],
    ['2+2+0', 'FAILED'],
    ['2+2+2', 'FAILED'],
  ])('whose commit timed out, and whose readers get %s records, is %s', (counts, verdict) => {
    expect(verdictOf('link', withCopies(failed('commit', TIMEOUT), counts))).toBe(verdict);
  });

  it('must be absent if it was never committed', () => {
    expect(verdictOf('link', withCopies(failed('abort', TIMEOUT), '1+1+1'))).toBe('FAILED');
  });

  it('is not excused by the failed commit of a later one', () => {
    const text = `Error: commit failed: ${TIMEOUT}`;
    const lines = ['aborted 0 a send failed', `aborted 1 ${text}`, `stopped ${text}`];
    expect(verdictOf('link', withCopies(clientOf('kafkajs', 'transact', ...lines), '1+1+1'))).toBe(
      'FAILED',
    );
  });

  it.each([
    ['committed 0', '0+0+0', 'FAILED'],
    ['committed 0', '1+1+1', 'ok'],
    ['log no outcome', '0+0+0', 'ok'],
    ['log no outcome', '1+1+1', 'ok'],
    ['log no outcome', '1+1+0', 'FAILED'],
  ])('with the report "%s" and %s records is %s', (line, counts, verdict) => {
    const client = clientOf(
      'kafkajs',
      'transact',
      line,
      `stopped Error: commit failed: ${TIMEOUT}`,
    );
    expect(verdictOf('link', withCopies(client, counts))).toBe(verdict);
  });

  it.each([
    ['rolling-restart', CLOSED, 'limit'],
    ['link', CLOSED, 'FAILED'],
    [
      'isolated',
      'KafkaJSProtocolError: Producer attempted an operation with an old epoch',
      'FAILED',
    ],
    [
      'isolated',
      'KafkaJSConnectionError: Connection error: the peer closed the connection',
      'FAILED',
    ],
  ])('that ends its producer during %s with "%s" is %s', (fault, error, verdict) => {
    expect(verdictOf(fault, stopOf(failed('commit', error)))).toBe(verdict);
    expect(verdictOf(fault, stopOf(failed('commit', error, 'flotilla')))).toBe('FAILED');
  });

  it.each([
    [20_000, 'The group coordinator is not available', 'limit'],
    [19_999, 'The group coordinator is not available', 'FAILED'],
    [20_000, 'Producer attempted an operation with an old epoch', 'FAILED'],
  ])('that a cut-off broker ends after %i ms with "%s" is %s', (idleMs, error, verdict) => {
    vi.useFakeTimers();
    const client = clientOf('kafkajs', 'transact');
    vi.advanceTimersByTime(idleMs);
    report(client, `stopped Error: commit failed: KafkaJSProtocolError: ${error}`);
    expect(verdictOf('isolated', stopOf(client))).toBe(verdict);
  });

  it('is judged by the error that stopped its producer, and not by others in the log', () => {
    const client = clientOf('kafkajs', 'transact', `log ${CLOSED}`, `log ${TIMEOUT}`);
    report(client, 'stopped Error: commit failed: KafkaJSProtocolError: the producer is fenced');
    expect(verdictOf('rolling-restart', stopOf(client))).toBe('FAILED');
  });
});

it.each([
  [0, 1, 'FAILED'],
  [1, 3, 'limit'],
  [1, 4, 'FAILED'],
])(
  'with %i late responses, %i sends of kafkajs that fail to log in are %s',
  (late, count, verdict) => {
    const client = clientOf(
      'kafkajs',
      'produce',
      ...Array(late).fill('log Response without match'),
    );
    const error = 'SASL SCRAM SHA256 authentication failed: Closed connection';
    expect(verdictOf('link', [{ client, kind: 'failed-send', error, count }])).toBe(verdict);
  },
);

it.each([
  ['opened one, closed one', 3, 'limit'],
  ['opened one, closed one', 4, 'FAILED'],
  ['opened one, lost one, closed one', 1, 'FAILED'],
  ['opened one, opened two, closed two', 1, 'FAILED'],
])('after "%s", %i sends that fail to log in to broker one are %s', (changes, count, verdict) => {
  const error = 'SASL SCRAM SHA256 authentication failed: Not connected';
  const lines = changes.split(', ').map((change) => `socket ${change}`);
  const client = clientOf('kafkajs-websocket', 'produce', ...lines, `log ${error} one`);
  const problem = { client, kind: 'failed-send', error, count } as const;
  expect(verdictOf('rolling-restart', [problem])).toBe(verdict);
});

it.each([
  ['asked one, asked one, asked two', 'limit'],
  ['asked one, asked two, asked two', 'FAILED'],
  ['asked one, Consumer has joined, Stopped', 'FAILED'],
  ['asked one, Starting, Starting, Starting, Starting', 'FAILED'],
  ['asked one, asked one, asked one, Response GroupCoordinator', 'FAILED'],
])('a gap of kafkajs while broker one is cut off, after "%s", is %s', (steps, verdict) => {
  vi.useFakeTimers();
  const client = clientOf(
    'kafkajs',
    'consume',
    ...['one', 'one', 'two'].map((host) => `log ${LOOKUP} ${host}`),
  );
  vi.advanceTimersByTime(60_000);
  const fromMs = Date.now();
  for (const step of steps.split(', ')) {
    report(client, `log ${step.replace('asked', LOOKUP)}`);
    vi.advanceTimersByTime(7000);
  }
  const misledMs = client.history.misledMs('one', { fromMs, toMs: fromMs + 25_000 });
  const gap = { client, kind: 'gap', gapMs: 25_000, isAtCutOffBroker: false, misledMs } as const;
  expect(verdictOf('isolated', [gap])).toBe(verdict);
});

describe('Platformatic', () => {
  it.each([
    ['platformatic', 'isolated', 0, 'ok'],
    ['platformatic', 'isolated', LOST_PER_PARTITION_MAX, 'limit'],
    ['platformatic', 'isolated', LOST_PER_PARTITION_MAX + 1, 'FAILED'],
    ['platformatic', 'rolling-restart', 1, 'FAILED'],
    ['platformatic-tuned', 'isolated', 1, 'FAILED'],
  ])('as %s during %s, with %i lost records, is %s', (library, fault, lost, verdict) => {
    const all = recordsOf(100);
    const problems = lostRecords(clientOf(library, 'produce'), all, [all.slice(lost), [], []]);
    expect(verdictOf(fault, problems)).toBe(verdict);
  });

  it.each([
    [1, [], 'ok'],
    [1, [SKIPPED_PER_STREAM_MAX], 'limit'],
    [2, [1, 1], 'limit'],
    [0, [1], 'FAILED'],
    [1, [1, 1], 'FAILED'],
    [1, [SKIPPED_PER_STREAM_MAX + 1], 'FAILED'],
    [9, [5000], 'FAILED'],
    [2, [SKIPPED_PER_STREAM_MAX + 1, 1], 'FAILED'],
  ])('with %i failed streams, and runs of %j unread records, is %s', (streams, runs, verdict) => {
    const all = recordsOf(6000);
    const isRead = runs.flatMap((length) => [...Array<boolean>(length).fill(false), true]);
    const client = clientOf('platformatic', 'consume', ...Array(streams).fill('log stream failed'));
    for (const [at, record] of all.entries())
      if (isRead[at] ?? true) report(client, `read ${record}`);
    expect(verdictOf('all-split', unreadRecords(client, new Set(all), [all, [], []]))).toBe(
      verdict,
    );
  });

  it.each([
    [5000, 'limit'],
    [4999, 'FAILED'],
  ])('with a producer that is fenced %i ms after its last commit is %s', (idleMs, verdict) => {
    vi.useFakeTimers();
    const client = clientOf('platformatic', 'transact');
    vi.advanceTimersByTime(60_000);
    report(client, 'committed 0');
    vi.advanceTimersByTime(idleMs);
    report(client, 'stopped There is a newer producer with the same transactionalId');
    expect(verdictOf('all-split', stopOf(client))).toBe(verdict);
  });

  it('may have a gap only in a consumer whose first broker is cut off', () => {
    const gap = (role: Role, isAtCutOffBroker: boolean): string => {
      const client = clientOf('platformatic', role);
      return verdictOf('isolated', [{ client, kind: 'gap', gapMs: 25_000, isAtCutOffBroker }]);
    };
    const verdicts = [gap('consume', true), gap('consume', false), gap('produce', true)];
    expect(verdicts).toEqual(['limit', 'FAILED', 'FAILED']);
  });

  it.each([
    [2, 'limit'],
    [3, 'FAILED'],
  ])('with a transaction that hangs while it knows %i brokers is %s', (brokers, verdict) => {
    const lines = [2, brokers].map((count) => `log retries with ${count} listed brokers`);
    const client = clientOf('platformatic', 'transact', ...lines);
    const problem = { client, kind: 'stalled', when: 'after the repair' } as const;
    expect(verdictOf('rolling-restart', [problem])).toBe(verdict);
  });
});

it('one problem without an excuse fails its cell, and a whole run names the unused limits', () => {
  const text = `Error: commit failed: ${TIMEOUT}`;
  const client = clientOf('kafkajs', 'transact', `aborted 0 ${text}`, `stopped ${text}`);
  const matrix = new Matrix(['kafkajs', 'java'], () => undefined);
  matrix.add('link', 'kafkajs', stopOf(client), 2500);
  matrix.add('link', 'java', [], 0);
  matrix.add('disk-full', 'kafkajs', [...withCopies(client, '1+0+0'), ...stopOf(client)], 0);
  matrix.add('disk-full', 'java', [], 0);
  expect(matrix.summary(true).filter(Boolean).slice(2)).toEqual([
    '| link | limit, gap 2.5 s | ok |',
    '| disk-full | FAILED | ok |',
    'unused exception: kafkajs fails a login after closing its previous connection',
    '1 of 4 cells failed',
  ]);
  expect(matrix.summary(false).join()).not.toContain('unused');
});

it('the manual explains every limit', () => {
  const page = readFileSync(`${ROOT}docs/reference/kafka-errors.md`, 'utf8');
  expect(CLIENT_LIMITS.filter(({ manual }) => !page.includes(manual))).toEqual([]);
});
