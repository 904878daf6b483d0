import { describe, expect, it } from 'vitest';
import {
  decisionsFromText,
  decisionsToText,
} from '../../../../src/console/raft-tutorial/decision-text.ts';
import type { DecisionAt } from '../../../../src/console/raft-tutorial/simulation-action-types.ts';

describe('user actions encoded in a link', () => {
  const decisions: readonly DecisionAt[] = [
    { at: 480, decision: { kind: 'stop', server: 1 } },
    { at: 505, decision: { kind: 'cut', between: [2, 3] } },
    { at: 510, decision: { kind: 'drop', message: 77 } },
    { at: 511, decision: { kind: 'time-out', server: 5 } },
  ];

  it('survive a round trip', () => {
    const text = decisionsToText(decisions)!;
    expect(text).toBe('480.stop.1,505.cut.2.3,510.drop.77,511.time-out.5');
    expect(decisionsFromText(text, 5)).toEqual(decisions);
  });

  it('are skipped if they are invalid', () => {
    const text = '1.stop.9,2.explode.1,3.cut.1.1,x,,4.cut.1,5.append.0,6.start.2,-7.stop.1';
    expect(decisionsFromText(text, 5)).toEqual([{ at: 6, decision: { kind: 'start', server: 2 } }]);
  });

  it('are limited in number, so that links stay short', () => {
    const many = Array.from({ length: 61 }, () => decisions[0]!);
    expect(decisionsToText(many)).toBeUndefined();
    expect(decisionsFromText('1.stop.1,'.repeat(1000), 5)).toHaveLength(60);
  });
});
