// Goal: lookups in RaftLog are correct, even for entries that have not been passed to the storage
// layer yet.
// Method: the tests use a RaftDisk as the storage layer, and control when it receives new entries.
import { describe, expect, it } from 'vitest';
import { showPosition } from '../../../src/model/log-position.ts';
import { RaftLog } from '../../../src/raft/raft-log.ts';
import { RaftDisk } from '../../support/raft-disk.ts';
import { entryFrom, logFrom, pointFrom, positionFrom } from '../../support/raft-logs.ts';
import { voters } from '../../support/raft-world.ts';

function logOf(text: string, base = '(0,0)^0'): { disk: RaftDisk; log: RaftLog } {
  const disk = new RaftDisk(logFrom({ ...pointFrom(base), configuration: voters(1) }, text));
  return { disk, log: new RaftLog(disk.recovered(), disk) };
}

function append(log: RaftLog, ...items: string[]): void {
  for (const item of items) log.append(entryFrom(item, log.lastPosition));
}

describe('RaftLog', () => {
  it.each([
    { at: '(9,0)^9', found: '(8,0)^4' },
    { at: '(8,0)^4', found: '(8,0)^4' },
    { at: '(7,0)^4', found: '(5,0)^4' },
    { at: '(4,0)^4', found: '(3,1)^4' },
    { at: '(9,0)^3', found: '(3,0)^1' },
    { at: '(2,0)^3', found: '(0,0)^0' },
    { at: '(9,0)^0', found: '(0,0)^0' },
  ])('greatestBoundary($at) returns $found', ({ at, found }) => {
    const { log } = logOf('1*3 s4 4*2 4*3');
    const { position, term } = log.greatestBoundary(pointFrom(at))!;
    expect(`${showPosition(position)}^${term}`).toBe(found);
  });

  it('returns undefined from greatestBoundary() if the given position or term is earlier than the start of the log', () => {
    const { log } = logOf('2', '(3,0)^2');
    expect(log.greatestBoundary(pointFrom('(3,0)^1'))).toBe(undefined);
    expect(log.greatestBoundary(pointFrom('(2,0)^2'))).toBe(undefined);
    expect(log.greatestBoundary(pointFrom('(3,0)^2'))).toEqual(pointFrom('(3,0)^2'));
  });

  it('includes newly appended entries in position lookups before they are passed to the storage layer', () => {
    const { log } = logOf('1*3');
    append(log, '1*2', 's2', '2*4');
    expect(log.boundaryAfter(positionFrom('(0,0)'), 1000).end).toEqual(positionFrom('(9,0)'));
    expect(log.boundaryAfter(positionFrom('(3,0)'), 1).end).toEqual(positionFrom('(5,0)'));
    expect(log.boundaryAfter(positionFrom('(5,0)'), 64).end).toEqual(positionFrom('(5,1)'));
    expect(log.greatestBoundary(pointFrom('(8,0)^2'))).toEqual(pointFrom('(5,1)^2'));
    expect(log.isHandedOver(positionFrom('(3,0)'))).toBe(true);
    expect(log.isHandedOver(positionFrom('(5,0)'))).toBe(false);
  });

  it('reflects a truncation and new appends in its lookups before they are written to storage', () => {
    const { disk, log } = logOf('1*3 1*3 1*3');
    log.truncate(positionFrom('(3,0)'));
    append(log, '2*2');
    expect(log.isHandedOver(positionFrom('(6,0)'))).toBe(false);
    expect(log.greatestBoundary(pointFrom('(4,0)^9'))).toEqual(pointFrom('(3,0)^1'));
    expect(log.boundaryAfter(positionFrom('(3,0)'), 1000).end).toEqual(positionFrom('(5,0)'));
    disk.write({ kind: 'truncate', to: positionFrom('(3,0)') });
    disk.write({ kind: 'append', entries: [entryFrom('2*2', positionFrom('(3,0)'))] });
    log.handOver();
    expect(log.boundaryAfter(positionFrom('(0,0)'), 1000).end).toEqual(positionFrom('(5,0)'));
  });

  it('rejects an entry that does not begin at the log end', () => {
    const { log } = logOf('1*3');
    expect(() => log.append(entryFrom('1', positionFrom('(2,0)')))).toThrow('begins where');
  });
});
