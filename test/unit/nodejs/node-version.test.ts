import { expect, it } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { NODE_OLDEST, unsupportedNode } from '../../../src/nodejs/node-version.ts';

it('requires the version that package.json names', () => {
  expect(manifest.engines.node).toBe(`>=${NODE_OLDEST}`);
});

it.each(['8.17.0', '24.16.0', '26.2.0', '26.14.9'])('refuses Node %s in one line', (node) => {
  expect(unsupportedNode({ node })).toBe(
    `Flotilla needs Node.js 26.15 or later, and this is ${node}.`,
  );
});

it.each([
  { node: '26.15.0' },
  { node: '26.100.1' },
  { node: '27.0.0' },
  { node: '24.3.0', bun: '1.5.0' },
])('accepts %o', (versions) => expect(unsupportedNode(versions)).toBeUndefined());
