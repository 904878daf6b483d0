// Goal: the protobuf generator leaves no files behind that other commands would mistake for source.
// Method: run the generator in a directory with one small message.
import { copySync, ensureDirSync, removeSync } from 'fs-extra/esm';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { afterAll, expect, it } from 'vitest';

const GENERATOR = 'config/tooling/protocol';
const NO_PROCESS = 2 ** 30;
const root = mkdtempSync(path.join(tmpdir(), 'flotilla-protocol-'));
const checkout = path.join(root, 'checkout');
const source = path.join(checkout, 'src/protocol');

afterAll(() => removeSync(root));

function generate(from: string): number | null {
  return spawnSync(process.execPath, [path.join(from, GENERATOR, 'generate.mjs')]).status;
}

it('the protocol code generator removes the temporary directories of a failed or interrupted run, and works in a symlinked checkout', () => {
  copySync(GENERATOR, path.join(checkout, GENERATOR));
  symlinkSync(path.resolve('node_modules'), path.join(checkout, 'node_modules'));
  ensureDirSync(path.join(source, 'kafka/apis'));
  ensureDirSync(path.join(source, `generated.${NO_PROCESS}`));
  const proto = path.join(source, 'a.proto');

  writeFileSync(proto, 'syntax = "proto3"; package a.v1; message A { strin');
  expect(generate(checkout)).toBe(1);
  expect(readdirSync(source)).toEqual(['a.proto', 'kafka']);

  writeFileSync(proto, 'syntax = "proto3"; package a.v1; message A { string b = 1; }');
  writeFileSync(path.join(source, 'kafka/apis/.DS_Store'), '');
  const link = path.join(root, 'link');
  symlinkSync(checkout, link);
  expect(generate(link)).toBe(0);
  expect(readdirSync(source)).toEqual(['a.proto', 'generated', 'kafka']);
  expect(readdirSync(path.join(source, 'generated'))).toContain('a.js');
  expect(readFileSync(path.join(source, 'generated/kafka-apis.ts'), 'utf8')).not.toContain(
    'DS_Store',
  );
});
