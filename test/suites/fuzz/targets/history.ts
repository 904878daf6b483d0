/** Fuzzes a broker's history files: checksummed lines, and the events in them. */
import { crc32c } from '../../../../src/base/crc32c.ts';
import {
  decodeEvent,
  encodeEvent,
} from '../../../../src/broker/diagnostics/history/history-event-codec.ts';
import { renderHistory } from '../../../../src/cli/history/render-partition-events.ts';
import { leadershipsOf } from '../../../../src/broker/diagnostics/history/leadership-history.ts';
import { encodeLines, textOfLine } from '../../../../src/storage/event-files.ts';
import { requireSame } from '../oracle.ts';
import { seedOf } from '../seed.ts';
import { accepted, refused, type Target } from '../target.ts';

const PARTITION = 'AAAAAAAAAAAAAAAAAAAABA:3';
const EVENTS = [
  { atMs: 1, kind: 'broker-started' },
  { atMs: 2, kind: 'role-changed', partition: PARTITION, term: 4, role: 'leader', leader: 1 },
  { atMs: 3, kind: 'members-changed', partition: PARTITION, voters: [1, 2], learners: [3] },
  { atMs: 4, kind: 'truncated', partition: PARTITION, term: 5, startOffset: 7, endOffset: 9 },
];

export const historyFile: Target = {
  name: 'history-file',
  what: 'textOfLine and decodeEvent: an accepted event survives a round trip and can be displayed',
  refusals: [],
  weight: 20,
  seeds: () => [seedOf(encodeLines(EVENTS.map(encodeEvent)))],
  run: (input) => {
    const lines = new TextDecoder().decode(input).split('\n');
    const events = lines.flatMap((line) => {
      const text = textOfLine(line);
      return (text === undefined ? undefined : decodeEvent(text)) ?? [];
    });
    if (events.length === 0) return refused('no event');
    for (const event of events) requireSame(event, decodeEvent(encodeEvent(event)), 'an event');
    const known = events.map((event) => ({ nodeId: 1, ...event }));
    const leaderships = leadershipsOf(known);
    renderHistory({ topic: 'orders', partition: 3, leaderships, events: known, notAsked: [] });
    return accepted(events.map(({ kind }) => kind.slice(0, 12)).join());
  },
  repair: (input) => {
    let from = 0;
    for (let at = 0; at <= input.length; at += 1) {
      if (at < input.length && input[at] !== 10) continue;
      const line = input.subarray(from, at);
      if (line.length > 9) {
        const checksum = crc32c(line.subarray(9)).toString(16).padStart(8, '0');
        line.set(new TextEncoder().encode(`${checksum} `));
      }
      from = at + 1;
    }
  },
};
