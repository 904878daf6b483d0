/** The advice must be a command that an operator can paste. */
import { expect, it } from 'vitest';
import { discardAdvice } from '../../../src/model/discard-advice.ts';
import { nodeId } from '../../../src/model/ids.ts';

it('names the broker, and quotes the directory for a shell', () => {
  expect(discardAdvice(nodeId(3), '/mnt/my data')).toBe(
    `discard its data with "npx flotilla broker discard 3 --data '/mnt/my data'"`,
  );
});

it('says where to run the command if the directory is unknown', () => {
  expect(discardAdvice(nodeId(0))).toBe(
    'discard its data on its host with "npx flotilla broker discard 0 --data DIR"',
  );
});

it('leaves out an unknown id', () => {
  expect(discardAdvice(undefined, '/data')).toContain('"npx flotilla broker discard --data /data"');
});
