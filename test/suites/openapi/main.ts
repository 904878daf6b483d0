/**
 * Validates the OpenAPI file that a broker serves, and runs Schemathesis with it against three real
 * brokers. Schemathesis is not given the file's servers, only a loopback URL. No route takes an
 * address, and the only one that leaves the cluster asks the schema registry, which is a local mock.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Paths } from '../../../config/tooling/openapi/parts.ts';
import { commandLine } from '../../support/command-line.ts';
import { keptPath } from '../../support/git.ts';
import { runSteps } from '../interop/install.ts';
import { BusyCluster, NAMES } from './busy-cluster.ts';

const PIP = ['schemathesis==4.32.5', 'openapi-spec-validator==0.9.0'];
const PACKAGES = keptPath(`flotilla-openapi/${PIP.join('+')}`);
const CHECKS = [
  'status_code_conformance',
  'content_type_conformance',
  'response_headers_conformance',
  'response_schema_conformance',
  'unsupported_method',
  'lines_conformance',
];

const { values } = commandLine({
  usage: `npm run suite -- openapi [--examples N] [--seed N] [--only OPERATION_ID]

  --examples N          random requests for each operation, 200 by default
  --seed N              repeats the requests of the run that printed this seed
  --only OPERATION_ID   tests only the operations whose id matches this regular expression

It needs Python 3.11 or later, and installs ${PIP.join(' and ')} from PyPI.`,
  options: {
    examples: { type: 'string', default: '200' },
    seed: { type: 'string', default: String(Math.floor(Math.random() * 2 ** 31)) },
    only: { type: 'string', default: '.' },
  },
  takesNames: false,
});

/** pyenv picks the version by directory, and the packages work only with the one that installed them. */
const PYTHON =
  spawnSync('python3', ['-c', 'import sys; print(sys.executable, end="")'], {
    encoding: 'utf8',
  }).stdout || 'python3';

async function install(): Promise<boolean> {
  const marker = join(PACKAGES, 'installed');
  const wanted = [PYTHON, ...PIP].join(' ');
  if (existsSync(marker) && readFileSync(marker, 'utf8') === wanted) return true;
  const args = ['-m', 'pip', 'install', '--quiet', '--upgrade', '--target', PACKAGES, ...PIP];
  const step = { what: PIP.join(' and '), command: PYTHON, args };
  if ((await runSteps([step], console.log)) !== 0) return false;
  writeFileSync(marker, wanted);
  return true;
}

/** Resolves with the problems that it has found. */
async function test(busy: BusyCluster): Promise<string[]> {
  const { cluster, openUrl, loginUrl } = busy;
  const file = join(cluster.directory, 'openapi.json');
  const responsesPath = join(cluster.directory, 'responses.txt');
  const problems: string[] = [];
  const python = async (what: string, args: readonly string[]): Promise<void> => {
    console.log(`\n== ${what}`);
    const env = {
      PATH: process.env['PATH'],
      PYTHONPATH: PACKAGES,
      PYTHONDONTWRITEBYTECODE: '1',
      SCHEMATHESIS_HOOKS: join(import.meta.dirname, 'hooks.py'),
      EXISTING_NAMES: JSON.stringify(NAMES),
      RESPONSES_PATH: responsesPath,
    };
    const options = { cwd: cluster.directory, env, stdio: 'inherit' } as const;
    const [code] = await once(spawn(PYTHON, ['-m', ...args], options), 'exit');
    if (code !== 0) problems.push(`failed: ${what}`);
  };
  const schemathesis = (what: string, url: string, share: number, ...more: string[]) =>
    python(what, [
      ...['schemathesis.cli', 'run', file, '--url', url, '--max-redirects', '0'],
      ...['--checks', CHECKS.join(','), '--phases', 'examples,coverage,fuzzing'],
      ...['--max-examples', String(Math.ceil(Number(values.examples) * share))],
      ...['--seed', values.seed, '--include-operation-id-regex', values.only],
      ...['--generation-database', 'none', '--suppress-health-check', 'all', '--warnings', 'off'],
      ...['--request-timeout', '60', '--continue-on-failure', ...more],
    ]);

  const text = await (await fetch(`${loginUrl}/openapi.json`)).text();
  writeFileSync(file, text);
  await python('the file is valid', ['openapi_spec_validator', '--schema', '3.1', file]);
  await schemathesis('a listener without authentication', openUrl, 1);
  const header = `Authorization: Bearer ${busy.newToken()}`;
  await schemathesis('a user with few permissions', loginUrl, 0.1, '--header', header);
  await schemathesis('missing and wrong credentials', loginUrl, 0.1);
  await busy.loseBroker();
  await schemathesis('a cluster that has lost a broker', openUrl, 0.1);

  const responses = existsSync(responsesPath) ? readFileSync(responsesPath, 'utf8') : '';
  for (const id of operationIdsIn(text).filter((one) => new RegExp(values.only).test(one))) {
    if (!responses.includes(`\n${id} 2`)) problems.push(`${id} never succeeded`);
  }
  for (const nodeId of cluster.nodeIds) {
    problems.push(...(cluster.logOf(nodeId).match(/^.*"level":"(?:error|fatal)".*/gm) ?? []));
  }
  console.log(`\nResponses by status: ${countByStatus(responses)}. Seed: ${values.seed}.`);
  return problems;
}

function operationIdsIn(text: string): string[] {
  const { paths } = JSON.parse(text) as { paths: Paths };
  return Object.values(paths).flatMap((path) => Object.values(path).map((one) => one.operationId));
}

function countByStatus(responses: string): string {
  const counts: Record<string, number> = {};
  for (const status of responses.match(/\d+$/gm) ?? []) counts[status] = (counts[status] ?? 0) + 1;
  return Object.entries(counts)
    .map(([status, count]) => `${status}: ${count}`)
    .join(', ');
}

if (await install()) {
  await using busy = await BusyCluster.start();
  const problems = await test(busy);
  console.log(problems.join('\n') || 'The file allows every response.');
  process.exitCode = problems.length === 0 ? 0 : 1;
} else {
  console.log('SKIPPED: the OpenAPI suite, because its Python packages could not be installed');
}
