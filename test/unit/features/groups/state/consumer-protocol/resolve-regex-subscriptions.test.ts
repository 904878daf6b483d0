import { RE2JS, RE2JSSyntaxException } from 're2js';
import { expect, test, vi } from 'vitest';
import { SECOND } from '../rig.ts';
import { Consumer, consumers, ModernRig, settle } from './rig.ts';

function withRegex(regex: string) {
  const rig = new ModernRig(1);
  for (const name of ['logs-a', 'logs-secret', 'old-logs-b']) rig.cluster.set(name, 1);
  return { rig, a: consumers(rig, 1, { topics: [], regex })[0]! };
}

test('a regex matches whole names, and an empty regex removes the subscription', () => {
  const { rig, a } = withRegex('logs-.|logs');
  expect(a.owned).toEqual(['logs-a/0']);
  a.beat({ regex: '', topics: ['t'] });
  expect([a.owned, [...rig.image.consumers.all('regex', 'g')]]).toEqual([[], []]);
});

test('new partitions are assigned when a topic matched by a regex grows, even after a failover', () => {
  const { rig, a } = withRegex('logs-a');
  rig.failOver();
  rig.advance(SECOND);
  rig.setTopic('logs-a', 2);
  rig.advance(100);
  expect(settle(a)).toEqual([['logs-a/0', 'logs-a/1']]);
});

test('a regex subscription is matched against new topics at most every 10 seconds, and a new topic is read from the beginning', () => {
  const { rig, a } = withRegex('new-.*');
  rig.advance(SECOND);
  rig.setTopic('new-1', 1);
  rig.advance(8 * SECOND);
  expect(settle(a)).toEqual([[]]);
  rig.advance(SECOND);
  expect([settle(a), rig.committed('g', 'new-1')]).toEqual([[['new-1/0']], 0]);
});

test('a regex matches a topic only once every member that uses the regex is authorized to describe that topic', () => {
  const { rig, a } = withRegex('logs-.*');
  let isAllowed = false;
  const b = new Consumer(rig, 'b', {
    topics: [],
    regex: 'logs-.*',
    mayDescribe: (topic) => isAllowed || topic !== 'logs-secret',
  });
  b.beat();
  expect(JSON.stringify(rig.describe().members[1])).not.toContain('secret');
  rig.advance(20 * SECOND);
  expect(settle(a, b).flat()).toEqual(['logs-a/0']);
  isAllowed = true;
  for (let seconds = 0; seconds < 600; seconds += 30) {
    rig.advance(30 * SECOND);
    settle(a, b);
  }
  expect(settle(a, b).flat()).toHaveLength(2);
});

test("a regex subscription is rejected if the member's topic permissions are unknown, as in a forwarded heartbeat", () => {
  expect(new Consumer(new ModernRig(), 'a', { regex: '.*', mayDescribe: undefined }).beat()).toBe(
    'INVALID_REQUEST',
  );
});

test('a pattern that would cause catastrophic backtracking is still evaluated, a few topic names at a time', () => {
  const rig = new ModernRig(1);
  for (let at = 0; at < 500; at += 1) rig.cluster.set(`${'a'.repeat(200)}-${at}`, 1);
  rig.cluster.set('aaa', 1);
  const a = new Consumer(rig, 'a', { topics: [], regex: '(a+)+' });
  expect(a.beat()).toMatchObject({ assignment: [], isPending: true });
  rig.advance(0);
  expect(settle(a)).toEqual([['aaa/0']]);
});

test.each([
  '(',
  'a(?=b)',
  String.raw`(a)\1`,
  'a'.repeat(4097),
  '((){30}){30}'.repeat(300),
  `(${'ab'.repeat(100)})*(?i){1000}`,
  String.raw`(${'ab'.repeat(100)})\Q\E{1000}`,
  '.{1000}'.repeat(6),
  '((a{10}){10}b{900})'.repeat(6),
  String.raw`(?i)[\x{42}-\x{1e900}]`.repeat(3),
])(
  'a subscription regex that is malformed, unsupported or too large is rejected (case %#)',
  (regex) => {
    expect(new Consumer(new ModernRig(), 'a', { regex }).beat()).toBe('INVALID_REGULAR_EXPRESSION');
  },
);

test('a subscription regex with hundreds of alternative topic names is accepted', () => {
  const names = Array.from({ length: 300 }, (_, at) => `orders-${at}`);
  expect(withRegex([...names, '(?i)LOGS-[a-c]{1,3}'].join('|')).a.owned).toEqual(['logs-a/0']);
});

test('a subscription regex with 250 nested groups is accepted', () => {
  const names = Array.from({ length: 250 }, (_, at) => `o${at}`);
  const regex = names.reduce((inner, name) => `(${inner}|${name})`, 'logs-a');
  expect(withRegex(regex).a.owned).toEqual(['logs-a/0']);
});

test('a stored regex that no longer compiles keeps its topics, and the coordinator keeps working', () => {
  const { rig, a } = withRegex('logs-.');
  using compile = vi.spyOn(RE2JS, 'compile').mockImplementation(() => {
    throw new RE2JSSyntaxException('expression nests too deeply');
  });
  rig.setTopic('logs-b', 1);
  rig.advance(10 * SECOND);
  expect(compile).toHaveBeenCalled();
  expect(settle(a)).toEqual([['logs-a/0']]);
});
