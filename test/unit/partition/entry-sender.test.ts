// Goal: a follower receives entries in the order in which the Raft core produced them, even if
// some entries must first be read from disk. It receives no message from a term that has ended.
// Method: a fake log whose reads stay pending until the test completes them.
import { describe, expect, test } from 'vitest';
import { nodeId, term, type Term } from '../../../src/model/ids.ts';
import type { LogEntry } from '../../../src/model/log-entry.ts';
import { position, type Position } from '../../../src/model/log-position.ts';
import { EntryBudget } from '../../../src/partition/entry-budget.ts';
import { EntrySender } from '../../../src/partition/entry-sender.ts';
import { DiskFault } from '../../../src/platform/disk.ts';
import type { Message } from '../../../src/raft/messages.ts';
import { LogDamage, type Log } from '../../../src/storage/log.ts';
import { MemoryLog } from '../../support/memory-log.ts';
import { configurationOf, EntryMaker } from '../../support/log-entries.ts';
import { settle } from '../../support/settle.ts';

const FOLLOWER = nodeId(2);
const OTHER = nodeId(3);

interface Read {
  finish(): void;
  fail(error: Error): void;
}

/** A log of ten batches. While `isCold`, reads wait until the test finishes them. */
class ColdLog extends MemoryLog {
  isCold = false;
  readonly reads: Read[] = [];

  constructor() {
    super({ bootstrap: configurationOf(1, 2, 3) });
    this.append(new EntryMaker().batches(10));
  }

  override readEntries(from: Position, upTo: Position): ReturnType<Log['readEntries']> {
    const entries = super.readEntries(from, upTo) as readonly LogEntry[];
    if (!this.isCold) return entries;
    return new Promise((resolve, reject) => {
      this.reads.push({ finish: () => resolve(entries), fail: reject });
    });
  }
}

function rig(budget?: EntryBudget) {
  const log = new ColdLog();
  const sent: string[] = [];
  const damages: string[] = [];
  const state = { term: term(1) };
  const sender = new EntrySender({
    deletedBefore: () => undefined,
    budgetOf: () => budget,
    log,
    currentTerm: () => state.term,
    send: (to, message) => sent.push(`${to} ${show(message)}`),
    damaged: ({ message }) => damages.push(message),
    failed: (reason) => damages.push(`failed: ${reason}`),
  });
  const sendEntries = (from: number, upTo: number, to = FOLLOWER): void =>
    sender.sendEntries({
      to,
      request: requestFrom(from, state.term),
      upTo: position(upTo, 0),
      bytes: upTo - from,
    });
  return { log, sent, damages, state, sender, sendEntries };
}

function requestFrom(from: number, atTerm: Term) {
  return {
    kind: 'append-entries' as const,
    term: atTerm,
    prevLogIndex: position(from, 0),
    prevLogTerm: atTerm,
    leaderCommit: position(0, 0),
    readContext: 0,
  };
}

function show(message: Message): string {
  if (message.kind !== 'append-entries') return message.kind;
  return `${message.prevLogIndex.nextOffset}+${message.entries.length}`;
}

function heartbeat(at: number): Message {
  return { ...requestFrom(at, term(1)), entries: [] };
}

describe('log entries that are still in memory', () => {
  test('are sent to the follower immediately, in one message, up to the log position that the Raft core requested', () => {
    const { sent, sendEntries } = rig();
    sendEntries(0, 3);
    sendEntries(3, 10);
    expect(sent).toEqual(['2 0+3', '2 3+7']);
  });
});

describe('log entries that must be read from disk for a follower', () => {
  test('delay later messages to the same follower, but not to others', async () => {
    const { log, sent, sender, sendEntries } = rig();
    log.isCold = true;
    sendEntries(0, 3);
    log.isCold = false;
    sendEntries(3, 5);
    sender.send(FOLLOWER, heartbeat(5));
    sendEntries(0, 2, OTHER);
    await settle();
    expect(sent).toEqual(['3 0+2']);
    log.reads[0]!.finish();
    await settle();
    expect(sent).toEqual(['3 0+2', '2 0+3', '2 3+2', '2 5+0']);
    sendEntries(5, 6);
    expect(sent.at(-1)).toBe('2 5+1');
  });

  test('do not delay a heartbeat', () => {
    const { log, sent, sender, sendEntries } = rig();
    log.isCold = true;
    sendEntries(2, 5);
    sender.send(FOLLOWER, heartbeat(2));
    expect(sent).toEqual(['2 2+0']);
  });

  test('are read one range at a time and sent in order', async () => {
    const { log, sent, sendEntries } = rig();
    log.isCold = true;
    sendEntries(0, 3);
    sendEntries(3, 5);
    await settle();
    expect(log.reads).toHaveLength(1);
    log.reads[0]!.finish();
    await settle();
    expect(log.reads).toHaveLength(2);
    log.reads[1]!.finish();
    await settle();
    expect(sent).toEqual(['2 0+3', '2 3+2']);
  });

  test('are not sent if the term ends during the read, and neither are the messages queued behind them', async () => {
    const { log, sent, state, sendEntries } = rig();
    log.isCold = true;
    sendEntries(0, 3);
    sendEntries(3, 5);
    state.term = term(2);
    log.reads[0]!.finish();
    await settle();
    expect(sent).toEqual([]);
    expect(log.reads).toHaveLength(1);
    log.isCold = false;
    sendEntries(5, 6);
    expect(sent).toEqual(['2 5+1']);
  });

  test('do not fail the replica or block later messages if they are deleted during the read', async () => {
    const { log, sent, damages, sendEntries } = rig();
    log.isCold = true;
    sendEntries(0, 3);
    log.isCold = false;
    sendEntries(3, 5);
    log.reads[0]!.fail(new LogDamage('(0,0) is no longer in the log', 'gone'));
    await settle();
    expect(damages).toEqual([]);
    expect(sent).toEqual(['2 3+2']);
  });

  test('are not sent, and no corruption is reported, if the process runs out of file descriptors', async () => {
    const { log, sent, damages, sendEntries } = rig();
    log.isCold = true;
    sendEntries(0, 3);
    log.isCold = false;
    sendEntries(3, 5);
    log.reads[0]!.fail(new DiskFault('too-many-files', '/data/orders-0', 'EMFILE'));
    await settle();
    expect(damages).toEqual([]);
    expect(sent).toEqual(['2 3+2']);
  });

  test('are reported as corrupt after a checksum error, but cause a replica failure after an I/O error', async () => {
    const { log, sent, damages, sendEntries } = rig();
    log.isCold = true;
    sendEntries(0, 3);
    log.reads[0]!.fail(new LogDamage('a batch at offset 1 fails its checksum'));
    await settle();
    sendEntries(0, 3);
    log.reads[1]!.fail(new Error('EIO'));
    await settle();
    expect(damages).toEqual(['a batch at offset 1 fails its checksum', 'failed: Error: EIO']);
    expect(sent).toEqual([]);
  });

  test('make later messages to that follower wait in a queue that holds at most 1,024 messages', async () => {
    const { log, sent, sender, sendEntries } = rig();
    log.isCold = true;
    sendEntries(0, 3);
    for (let n = 0; n < 3000; n += 1) sender.send(FOLLOWER, heartbeat(n + 1));
    log.reads[0]!.finish();
    await settle();
    expect(sent).toHaveLength(1024);
  });
});

describe('while the link is full', () => {
  function full() {
    const link = { isFull: true };
    const budget = new EntryBudget(1, (reservedBytes) => !link.isFull && reservedBytes === 0);
    const free = (): Promise<void> => ((link.isFull = false), budget.wake(), settle());
    return { ...rig(budget), budget, free };
  }

  test('entries are not read, but heartbeats and small entries of other partitions pass', async () => {
    const { log, sent, sender, sendEntries, budget, free } = full();
    const quiet = rig(budget);
    log.isCold = true;
    sendEntries(0, 2);
    sender.send(FOLLOWER, heartbeat(0));
    quiet.sendEntries(0, 1);
    await settle();
    expect([log.reads, sent, quiet.sent]).toEqual([[], ['2 0+0'], ['2 0+1']]);
    log.isCold = false;
    await free();
    expect(sent).toEqual(['2 0+0', '2 0+2']);
  });

  test('new writes pass a catch-up, but only so many between two of its turns', async () => {
    const { sent, sendEntries, budget, free } = full();
    const write = (): number => {
      const quiet = rig(budget);
      quiet.sendEntries(2, 10);
      quiet.sender.discardAll();
      return quiet.sent.length;
    };
    sendEntries(0, 2);
    expect(Array.from({ length: 9 }, write)).toEqual([1, 1, 1, 1, 1, 1, 1, 1, 0]);
    await free();
    expect(sent).toEqual(['2 0+2']);
    budget.tryReserve(1);
    expect(write()).toBe(1);
  });

  test('the entries that wait are dropped if the leader goes back', async () => {
    const { sent, sendEntries, free } = full();
    sendEntries(4, 6);
    sendEntries(6, 8);
    sendEntries(0, 2);
    await free();
    expect(sent).toEqual(['2 0+2']);
  });

  test('a read that fails passes its turn on', async () => {
    const { log, sendEntries, budget, free } = full();
    const next = rig(budget);
    log.isCold = true;
    sendEntries(0, 2);
    next.sendEntries(0, 2);
    await free();
    expect(next.sent).toEqual([]);
    log.reads[0]!.fail(new Error('broken'));
    await settle();
    expect(next.sent).toEqual(['2 0+2']);
  });
});
