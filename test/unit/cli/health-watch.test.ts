import { expect, test } from 'vitest';
import type { ClusterHealth, HealthProblem } from '../../../src/api/broker-api.ts';
import { HealthChanges } from '../../../src/cli/health/print-health-changes.ts';

const TIME = '2026-01-02T03:04:05.678Z';

function problem(kind: HealthProblem['kind'], text: string, subject = 'broker 1'): HealthProblem {
  return { kind, subject, text };
}

/** A string is a reason of a broker of 0.13.0. */
function healthOf(found: readonly (HealthProblem | string)[]): ClusterHealth {
  const problems = found.filter((one) => typeof one !== 'string');
  return {
    isHealthy: found.length === 0,
    ...(problems.length > 0 && { problems }),
    reasons: found.map((one) => (typeof one === 'string' ? one : one.text)),
    brokersConnected: 3,
    brokersKnown: 3,
    partitions: 1,
    partitionsWithoutLeader: 0,
    partitionsUnderReplicated: 0,
  };
}

/** What is printed for each report. */
function watch(...reports: (HealthProblem | string)[][]): string[] {
  const changes = new HealthChanges({ format: 'text' });
  return reports.map((one) => changes.show(healthOf(one), TIME).replaceAll(`${TIME}  `, ''));
}

const [A, B] = [problem('archive', 'A.'), problem('archive', 'B.', 'broker 2')];

test('the first health check is printed in full, and later checks print only what has changed', () => {
  expect(watch([], [], [A, B], [B])).toEqual([
    'healthy\n',
    '',
    'unhealthy\nnew   A.\nnew   B.\n',
    'over  A.\n',
  ]);
});

test('a lasting problem is new once and over once, although its text changes', () => {
  const behind = (s: number) => [problem('archive', `${s} s behind.`)];
  expect(watch(behind(6), behind(7), [])).toEqual([
    'unhealthy\nnew   6 s behind.\n',
    '',
    'healthy\nover  6 s behind.\n',
  ]);
});

test.each([
  (n: number) => `Broker 1 is at least ${n} s behind in archiving, and cannot use the archive.`,
  (n: number) => `orders/0 moves: copying, ${n} % copied.`,
  (n: number) => `A scheduled record for t is ${n} min overdue.`,
])('a figure in a reason of 0.13.0 is no change (%#)', (reason) => {
  expect(watch([reason(10)], [reason(20)])[1]).toBe('');
});

test.each(['no-response', 'more', 'broker-silent'] as const)(
  'a problem is not over while %s may hide it',
  (kind) => {
    expect(watch([A], [problem(kind, 'X.')], [A]).slice(1)).toEqual(['new   X.\n', 'over  X.\n']);
  },
);

test.each(['replicas-missing', 'under-replicated'] as const)(
  '%s is not over when partitions lose their leader too',
  (kind) => {
    const reports = [[problem(kind, 'R.')], [problem('no-leader', 'L.', 'cluster')], []];
    expect(watch(...reports).slice(1)).toEqual(['new   L.\n', 'healthy\nover  R.\nover  L.\n']);
  },
);

test('when cluster health is watched with JSON output, each change is printed as one line that contains the full health report', () => {
  const line = new HealthChanges({ format: 'json' }).show(healthOf([A]), TIME);
  expect(JSON.parse(line)).toMatchObject({
    time: TIME,
    isHealthy: false,
    problems: [A],
    appeared: ['A.'],
    over: [],
  });
});
