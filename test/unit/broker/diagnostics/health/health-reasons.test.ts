// Goal: the health report explains why a broker is unreachable or has the wrong time, and how to
// fix it.
// Method: calls the health checks directly, with made-up data about the other brokers.
import { expect, it } from 'vitest';
import { nodeId, type NodeId } from '../../../../../src/model/ids.ts';
import { clockReasons } from '../../../../../src/broker/diagnostics/health/clock-skew.ts';
import { absenceReasons } from '../../../../../src/broker/diagnostics/health/absent-brokers.ts';

it('the health report lists each unavailable broker, with either the cause or a command that starts the broker', () => {
  const noTls = 'The broker at 10.0.0.3:9090 does not answer with TLS; set peer.ssl there too.';
  const peers = {
    absences: new Map([[nodeId(4), 'broker 4 has an older copy']]),
    insecurityOf: (id: number) => (id === 3 ? noTls : undefined),
    removal: { rivals: new Set<NodeId>() },
    isRemoved: (id: number) => id === 5,
    unanswered: new Map(),
  };
  const away = [
    { nodeId: nodeId(1), host: 'localhost' },
    ...[2, 3, 4, 5, 7].map((id) => ({ nodeId: nodeId(id), host: `10.0.0.${id}` })),
  ];
  const connectivity = {
    isBehind: () => false,
    isReached: () => false,
    unlinkedLeader: () => undefined,
  };
  const startOf = (id: NodeId): string => `start ${id}`;
  const successorOf = (id: NodeId) => (id === 7 ? nodeId(8) : undefined);
  const questions = { self: nodeId(6), startOf, connectivity, isRecovering: false, successorOf };
  expect(absenceReasons(away, peers, questions)).toMatchObject([
    { text: 'Broker 4 has an older copy.' },
    {
      kind: 'broker-down',
      subject: 'broker 1',
      text: 'Broker 1 cannot be reached.',
      next: 'start 1',
    },
    { text: 'Broker 2 on 10.0.0.2 cannot be reached.', next: 'start 2' },
    { text: `Broker 3 on 10.0.0.3 cannot be reached: ${noTls}` },
    {
      text: expect.stringContaining('declared lost'),
      next: 'npx flotilla broker replace 5 NEW-ID',
    },
    {
      text: expect.stringContaining('Broker 8 has the address of broker 7'),
      next: 'npx flotilla broker replace 7 8',
    },
  ]);
});

it('the clock skew check names the broker whose clock differs from the others, whichever broker runs the check', () => {
  const HOURS_MS = 2 * 3_600_000;
  const brokers = [1, 2, 3].map((id) => ({ nodeId: nodeId(id), host: 'localhost' }));
  const reasonsOf = (...aheadMs: readonly number[]) =>
    clockReasons(new Map(aheadMs.map((ms, at) => [nodeId(at + 1), ms])), brokers);
  const named = (text: RegExp) => [
    expect.objectContaining({ kind: 'clock-skew', text: expect.stringMatching(text) as string }),
  ];
  expect(reasonsOf(0, 10, HOURS_MS)).toEqual(
    named(/^The clock of broker 3 is 120 min ahead of that of broker 2/),
  );
  expect(reasonsOf(0, -HOURS_MS, 5 - HOURS_MS)).toEqual(
    named(/^The clock of broker 1 is 120 min ahead of that of broker 3/),
  );
  expect(reasonsOf(0, -HOURS_MS)).toEqual(
    named(/^The clocks of brokers 1 and 2 are 120 min apart/),
  );
  expect(reasonsOf(0, 50_000)).toEqual([]);
  expect(reasonsOf(0, 50_000, -50_000)).toEqual([]);
  expect(reasonsOf()).toEqual([]);
});
