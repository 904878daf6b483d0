// Goal: the audit log records every change and every kind of denied request, but repeated denials
// do not flood it.
//
// Method: test the `Audit` class in isolation, with a manual clock.
import { beforeEach, describe, expect, it } from 'vitest';
import { Audit, type AuditedClient } from '../../../../src/broker/access-control/audit.ts';
import type { Logger } from '../../../../src/platform/logger.ts';
import { ManualClock } from '../../gateway/recording-connection.ts';

const alice: AuditedClient = { name: 'alice', host: '10.0.0.1', door: 'kafka' };

let clock: ManualClock;
let lines: string[];
let audit: Audit;

beforeEach(() => {
  clock = new ManualClock();
  lines = [];
  const write = (event: string, fields: Record<string, unknown> = {}) =>
    void lines.push([event, ...Object.values(fields)].join(' '));
  const logger: Logger = {
    debug: write,
    info: write,
    warn: write,
    error: write,
    child: () => logger,
  };
  audit = new Audit({ clock, logger });
});

const refuse = (operation: string, client = alice) =>
  audit.tell('access-refused', client, { operation });

describe('the audit log', () => {
  it('logs a denial immediately, and its repeats once a minute with a count', () => {
    for (let i = 0; i < 1000; i += 1) refuse('read');
    expect(lines).toEqual(['access-refused User:alice 10.0.0.1 kafka read']);
    clock.pass(60_000);
    for (let i = 0; i < 7; i += 1) refuse('read');
    expect(lines.splice(0)[1]).toBe('access-refused User:alice 10.0.0.1 kafka read 999');
    clock.pass(60_000);
    expect(lines.splice(0)).toEqual(['access-refused User:alice 10.0.0.1 kafka read 7']);
    clock.pass(60_000);
    expect([lines, clock.pendingTimers]).toEqual([[], 0]);
    refuse('read');
    expect(lines).toHaveLength(1);
  });

  it('logs only the first ten distinct denials of each client, and counts the rest', () => {
    for (let i = 0; i < 5000; i += 1) refuse(`read ${i}`);
    refuse('write', { ...alice, host: '10.0.0.2' });
    expect(lines).toHaveLength(11);
    expect(lines.at(-1)).toBe('access-refused User:alice 10.0.0.2 kafka write');
    audit.stop();
    expect(lines.at(-1)).toBe('access-refused User:alice 10.0.0.1 kafka 4990');
    expect(clock.pendingTimers).toBe(0);
  });

  it('logs the first 500 authentication failures in a minute individually, and only counts the rest', () => {
    for (let i = 0; i < 5000; i += 1) {
      audit.tell('authentication-failed', { host: `host ${i}`, door: 'http' }, { reason: 'x' });
    }
    expect(lines).toHaveLength(500);
    clock.pass(60_000);
    expect(lines.slice(500)).toEqual(['authentication-failed 4500']);
  });

  it('logs every permission change, without suppressing repeated ones', () => {
    for (let i = 0; i < 20; i += 1) audit.tell('permissions-changed', alice, { added: 'x' });
    expect(lines).toHaveLength(20);
    expect(clock.pendingTimers).toBe(0);
  });

  it('truncates long client-supplied text', () => {
    refuse('x'.repeat(100_000));
    expect(lines[0]!.length).toBeLessThan(1000);
  });
});
