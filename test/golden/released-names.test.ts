// Goal: every name that a release had still exists, and messages that other code parses keep their
// text.
// Method: lists the names of this build, and looks for each line of released-names.txt among them.
// UPDATE_GOLDEN=1 adds new names to that file, and never removes one.
import type { Command } from 'commander';
import { readFileSync, writeFileSync } from 'node:fs';
import protobuf from 'protobufjs';
import { expect, test } from 'vitest';
import { registeredMetrics } from '../../config/tooling/docs/metrics.ts';
import { buildProgram } from '../../src/cli/command-registry.ts';
import { SETTING_NAMES } from '../../src/config/settings.ts';
import { GROUP_SETTINGS } from '../../src/metadata/group-configs.ts';
import * as moves from '../../src/metadata/reassignment-reasons.ts';
import { TOPIC_SETTING_NAMES } from '../../src/metadata/topic-configs.ts';
import { nodeId } from '../../src/model/ids.ts';
import * as leaveReasons from '../../src/model/leave-reasons.ts';
import { readJson, textFiles } from '../tidy/sources.ts';

const FILE = new URL('released-names.txt', import.meta.url);

const ENTRY_POINTS: Readonly<Record<string, () => Promise<object>>> = {
  '.': () => import('../../src/client/index.ts'),
  './client': () => import('../../src/client/index.ts'),
  './client/light': () => import('../../src/client/light.ts'),
  './client/core': () => import('../../src/client/core.ts'),
  './kafkajs': () => import('../../src/client/kafkajs/index.ts'),
  './resumable-stream': () => import('../../src/resumable-stream/index.ts'),
  './testing': () => import('../../src/testing/index.ts'),
};

/** Includes hidden commands and flags. An alias counts as a name, so a rename can keep one. */
function commandNames(command: Command, parent = 'command'): string[] {
  const flags = command.options.flatMap(({ short, long }) => [short ?? [], long ?? []].flat());
  return [command.name(), ...command.aliases()].flatMap((name) => {
    const path = `${parent} ${name}`;
    const below = command.commands.flatMap((one) => commandNames(one, path));
    return [path, ...flags.map((flag) => `${path} ${flag}`), ...below];
  });
}

async function exportNames(): Promise<string[]> {
  const { exports } = readJson('package.json') as { exports: object };
  const names: string[] = [];
  for (const entry of Object.keys(exports).filter((path) => path !== './package.json')) {
    expect(ENTRY_POINTS).toHaveProperty([entry]);
    const module = await ENTRY_POINTS[entry]!();
    names.push(...Object.keys(module).map((name) => `export ${entry} ${name}`));
  }
  return names;
}

function protobufNames(object: protobuf.ReflectionObject): string[] {
  const prefix = `protobuf ${object.fullName.slice(1)}`;
  if (object instanceof protobuf.Enum) {
    return Object.entries(object.values).map(([name, id]) => `${prefix}.${name} = ${id}`);
  }
  const fields = (object instanceof protobuf.Type ? object.fieldsArray : []).map(
    ({ name, type, repeated, id }) => `${prefix}.${name} ${type}${repeated ? '[]' : ''} = ${id}`,
  );
  const nested = object instanceof protobuf.Namespace ? object.nestedArray : [];
  return [...fields, ...nested.flatMap(protobufNames)];
}

function messages(): string[] {
  const [one, two] = [nodeId(1), nodeId(2)];
  const parts = Object.entries(leaveReasons).map(([name, part]) => `message ${name} "${part}"`);
  const moveReasons = [
    moves.BALANCE_REASON,
    moves.leaveReason(one),
    moves.joinReason([one, two]),
    moves.replicationReason(1),
    moves.replicationReason(3),
    moves.lostReason(one),
  ];
  return [...parts, ...moveReasons.filter(moves.isPlanned).map((why) => `planned-move "${why}"`)];
}

async function currentNames(): Promise<Set<string>> {
  return new Set([
    ...commandNames(await buildProgram()),
    ...SETTING_NAMES.map((name) => `setting ${name}`),
    ...TOPIC_SETTING_NAMES.map((name) => `topic-config ${name}`),
    ...Object.keys(GROUP_SETTINGS).map((name) => `group-config ${name}`),
    ...(await registeredMetrics()).flatMap(({ name, type, labels }) => [
      `metric ${name} ${type}`,
      ...labels.map((label) => `metric ${name} {${label}}`),
    ]),
    ...(await exportNames()),
    ...textFiles('src/protocol', ['.proto']).flatMap(({ text }) =>
      protobufNames(protobuf.parse(text, { keepCase: true }).root),
    ),
    ...messages(),
  ]);
}

test('every released name and parsed message still exists', async () => {
  const current = await currentNames();
  const released = readFileSync(FILE, 'utf8').split('\n').filter(Boolean);
  if (process.env['UPDATE_GOLDEN'] === '1') {
    writeFileSync(FILE, `${[...new Set([...released, ...current])].sort().join('\n')}\n`);
  }
  // Restore a missing name. Delete its line only together with an upgrade step in the changelog, or
  // if the previous release does not use it.
  expect(released.filter((name) => !current.has(name))).toEqual([]);
  expect(released).not.toEqual([]);
});
