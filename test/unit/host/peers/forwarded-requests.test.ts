// Goal: a forwarded request completes exactly once, with the correct outcome: answered, definitely
// not executed, or unknown. Method: virtual time and a fake `send`.
import { describe, expect, test } from 'vitest';
import { ForwardedRequests } from '../../../../src/host/peers/forwarded-requests.ts';
import type { PeerRequest, PeerResponse } from '../../../../src/host/wire/peer-item.ts';
import type { Clock } from '../../../../src/platform/clock.ts';
import type { BrokerError } from '../../../../src/model/errors.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import { simulatedWorld, sleep } from '../../../support/worlds.ts';

const PEER = nodeId(2);
const BODY = { body: Uint8Array.of(7), payloads: [] };

function rig(pendingMax = 100) {
  const world = simulatedWorld();
  const requests = new ForwardedRequests(world.clock, pendingMax);
  const sent: PeerRequest[] = [];
  const forward = (to = PEER, timeoutMs = 1000): Promise<string> =>
    requests
      .forward(to, BODY, timeoutMs, (request) => {
        sent.push(request);
        return true;
      })
      .then(
        (response) => `answer ${response.body[0]}`,
        (error: BrokerError) => error.errorName,
      );
  return { ...world, requests, sent, forward };
}

function answer(id: number, value: number): PeerResponse {
  return { kind: 'response', id, body: Uint8Array.of(value), payloads: [] };
}

describe('a forwarded request', () => {
  test('leaves no timer running, whether it succeeds or fails', async () => {
    const { clock, run } = simulatedWorld();
    let timers = 0;
    const counting: Clock = {
      now: () => clock.now(),
      monotonic: () => clock.monotonic(),
      setTimer: (delayMs, fire) => {
        timers += 1;
        const timer = clock.setTimer(delayMs, fire);
        let isSet = true;
        const cancel = (): void => {
          if (isSet) timers -= 1;
          isSet = false;
          timer.cancel();
        };
        return { cancel };
      },
    };
    const requests = new ForwardedRequests(counting, 100);
    const ids: number[] = [];
    const forward = (isSent: boolean): Promise<unknown> =>
      requests
        .forward(PEER, BODY, 60_000, ({ id }) => {
          ids.push(id);
          return isSent;
        })
        .catch(() => undefined);
    const all = [forward(true), forward(true), forward(false)];
    expect(timers).toBe(2);
    requests.answered(answer(ids[0]!, 1));
    expect(timers).toBe(1);
    requests.disconnected(PEER);
    expect(timers).toBe(0);
    await run(() => Promise.all(all));
  });

  test('resolves with the response that has its request id, regardless of the order in which responses arrive', async () => {
    const { requests, sent, forward, run } = rig();
    const all = [forward(), forward(), forward()];
    expect(new Set(sent.map(({ id }) => id)).size).toBe(3);
    for (const { id } of sent.toReversed()) requests.answered(answer(id, id));
    const expected = sent.map(({ id }) => `answer ${id}`);
    expect(await run(() => Promise.all(all))).toEqual(expected);
  });

  test('fails with REQUEST_TIMED_OUT as soon as its timeout elapses, and a late response is ignored', async () => {
    const { requests, sent, forward, run, clock } = rig();
    let outcome = 'none yet';
    void forward(PEER, 500).then((name) => (outcome = name));
    await run(() => sleep(clock, 499));
    expect(outcome).toBe('none yet');
    await run(() => sleep(clock, 2));
    expect(outcome).toBe('REQUEST_TIMED_OUT');
    requests.answered(answer(sent[0]!.id, 1));
    expect(outcome).toBe('REQUEST_TIMED_OUT');
  });

  test('fails with NETWORK_EXCEPTION when its connection closes, without affecting requests to other brokers', async () => {
    const { requests, sent, forward, run } = rig();
    const lost = forward(PEER);
    const kept = forward(nodeId(3));
    requests.disconnected(PEER);
    requests.answered(answer(sent[1]!.id, 9));
    expect(await run(() => lost)).toBe('NETWORK_EXCEPTION');
    expect(await run(() => kept)).toBe('answer 9');
  });

  test('fails immediately with LEADER_NOT_AVAILABLE if it could not be sent', async () => {
    const { requests, run } = rig();
    const work = requests.forward(PEER, BODY, 1000, () => false);
    await expect(run(() => work)).rejects.toMatchObject({ errorName: 'LEADER_NOT_AVAILABLE' });
    requests.disconnected(PEER);
  });

  test('is rejected while too many forwarded requests are in flight, and accepted again once one gets a response', async () => {
    const { requests, sent, forward, run } = rig(2);
    const first = forward();
    void forward();
    expect(() => forward()).toThrow(/2 forwarded requests are already waiting/);
    expect(sent).toHaveLength(2);
    requests.answered(answer(sent[0]!.id, 1));
    await run(() => first);
    void forward();
    expect(sent).toHaveLength(3);
  });
});
