// Goal: show the Raft rules (docs/internals/raft.md) at work message by message, and detect any
// change in behavior.
//
// Method: run each script in test/golden/raft/, and compare its output with the recorded output.
// test/support/raft-script.ts defines the script commands.
//
// UPDATE_GOLDEN=1 rewrites the recorded output. Commit a difference only if you understand it.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { RaftScript } from '../support/raft-script.ts';

const directory = new URL('raft/', import.meta.url);
const files = readdirSync(directory).filter((name) => name.endsWith('.txt'));

describe('golden traces of the Raft core', () => {
  it('at least one trace exists', () => {
    expect(files.length).toBeGreaterThanOrEqual(15);
  });

  it.each(files)('replaying %s produces the recorded output', (name) => {
    const file = new URL(name, directory);
    const expected = readFileSync(file, 'utf8');
    const actual = new RaftScript().rewrite(expected);
    if (process.env['UPDATE_GOLDEN'] === '1') writeFileSync(file, actual);
    else expect(actual).toBe(expected);
  });
});
