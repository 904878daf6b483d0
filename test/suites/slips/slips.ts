/** An operator's mistakes, each with the advice that the broker must give and what following it means. */
import assert from 'node:assert/strict';
import { mkdirSync, readFileSync, renameSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { eventually } from '../../support/eventually.ts';
import type { CommandResult } from '../../support/run-command.ts';
import type { Host } from './host.ts';

/** With `each`, the cluster is healthy again before the next host's turn. */
export type Scope = 'one' | 'each' | 'two' | 'all';

export interface Slip {
  readonly name: string;
  readonly scopes: readonly Scope[];
  /** Receives a stopped host, and starts it wrongly. */
  readonly make: (host: Host, operator: Operator) => unknown;
  /** Runs once all hosts of the scope have made the slip. */
  readonly finish?: (host: Host) => void;
  /** The first one whose text the broker prints is followed. */
  readonly advice: readonly Advice[];
  /** True if the host must end up with a new broker, and 2 if another host must too. */
  readonly replaces?: true | 2;
  /** True if the logs must be so large that copying them takes a while. */
  readonly needsLargeLogs?: true;
  /** True if the cluster is one host with `--brokers`, which is its own only seed. */
  readonly isOnOneMachine?: true;
}

export interface Advice {
  readonly says: RegExp;
  /** True if the broker takes part in the cluster meanwhile, and so gets time to do harm. */
  readonly isRunning?: true;
  readonly follow: (host: Host, match: RegExpExecArray, operator: Operator) => Promise<unknown>;
}

export interface Operator {
  readonly urls: string;
  readonly run: (...words: string[]) => Promise<string>;
  /** Like `run`, for a command that may fail. */
  readonly attempt: (...words: string[]) => Promise<CommandResult>;
  readonly healthyBrokers: () => Promise<number[]>;
  readonly hosts: readonly Host[];
  /** Waits until this many more records are acknowledged. */
  readonly progress: (count: number) => Promise<void>;
}

const EVERYWHERE: readonly Scope[] = ['one', 'each', 'two', 'all'];
const ONE: readonly Scope[] = ['one'];

const dataOf = (host: Host): string => String(host.settings['data.dir']);
const elsewhere = (host: Host) => ({ 'data.dir': join(host.directory, 'data') });

async function restart(host: Host, settings = {}): Promise<void> {
  await host.stop();
  host.start(settings);
}

async function stopMountStart(host: Host): Promise<void> {
  await host.stop();
  host.mount();
  host.start();
}

const USE_THAT_PATH: Advice = {
  says: /keeps its data in (.+?), not in .+?; stop this broker, and start it with that directory/,
  follow: (host, [, path]) => restart(host, { 'data.dir': path }),
};
const MOUNT: Advice = {
  says: /mount point that is not mounted; stop this broker, mount the volume, and start it again/,
  follow: stopMountStart,
};
const MOUNT_OR_CORRECT: Advice = {
  says: /mount its volume,? or correct --data/,
  follow: stopMountStart,
};
const START_AGAIN: Advice = {
  says: /Error: .*mount point\/data is no longer the directory .* start the broker again/,
  follow: stopMountStart,
};
const SAME_DEFAULT: Advice = {
  says: /give all brokers the same/,
  isRunning: true,
  follow: (host) => restart(host),
};
const OWN_ADDRESS: Advice = {
  says: /give it its own advertised\.host/,
  follow: (host) => restart(host),
};
const HEALS: Advice = { says: /"warn".*replacement-finished/, follow: async () => {} };
const STARTS: Advice = { says: /broker-ready/, follow: async () => {} };
const JOIN_AND_REPLACE: Advice = {
  says: /"npx flotilla broker join --join URL.*npx flotilla broker replace (\d+) NEW_ID/,
  follow: async (host, [, old], operator) => {
    await host.stop();
    await joinAndReplace(host, old!, operator);
  },
};
const USE_SUCCESSOR: Advice = {
  says: /Error: .*has replaced it at this address, and keeps the newer records in .*mount point\/data, on the file system that was mounted at .*Start the broker with that directory/,
  follow: async (host) => {
    await host.stop();
    startOnVolume(host, 'other');
  },
};

const DISCARD = /npx flotilla broker discard (\d+ )?--data (?:'([^']+)'|([^\s"\\]+))/;
const DISCARD_REMOVED: Advice = {
  says: new RegExp(`was removed from the cluster.*${DISCARD.source}`),
  follow: async (host, match, { run }) => {
    await run(...discardWords(match));
    await restart(host);
  },
};
const DISCARD_DAMAGED: Advice = {
  says: new RegExp(`is damaged.*${DISCARD.source}`),
  follow: async (host, match, { run, attempt }) => {
    await host.stop();
    const asked = await attempt(...discardWords(match));
    assert.equal(asked.code, 1);
    assert.match(asked.stdout.toString(), /orders\/0 +0 to \d+ [^]*log export/);
    await run(...discardWords(match), '--yes');
    host.start();
  },
};

const withSettings = (settings: object) => (host: Host) => host.start(settings);

export const SLIPS: readonly Slip[] = [
  {
    name: 'wrong-path',
    scopes: EVERYWHERE,
    make: (host) => host.start(elsewhere(host)),
    advice: [USE_THAT_PATH, MOUNT_OR_CORRECT],
  },
  {
    name: 'not-mounted',
    scopes: EVERYWHERE,
    make: startUnmounted,
    advice: [MOUNT, MOUNT_OR_CORRECT],
  },
  {
    name: 'not-mounted-in-service',
    scopes: ONE,
    make: startAsService,
    advice: [{ ...MOUNT, follow: remount }],
  },
  { name: 'mounted-late', scopes: EVERYWHERE, make: mountLate, advice: [START_AGAIN] },
  {
    name: 'unmounted-in-use',
    scopes: EVERYWHERE,
    make: startUntilReady,
    finish: (host) => host.unmount(),
    advice: [START_AGAIN],
  },
  {
    name: 'second-cluster',
    scopes: ['all'],
    make: foundSecondCluster,
    finish: (host) => host.mount(),
    advice: [START_AGAIN],
  },
  {
    name: 'node-id',
    scopes: ONE,
    make: (host) => host.start({ ...elsewhere(host), 'node.id': 3 }),
    advice: [MOUNT_OR_CORRECT],
  },
  { name: 'copied-address', scopes: ONE, make: startCopy, advice: [OWN_ADDRESS] },
  {
    name: 'retention-ms',
    scopes: ONE,
    make: withSettings({ 'log.retention.ms': 1000 }),
    advice: [SAME_DEFAULT],
  },
  {
    name: 'retention-bytes',
    scopes: ONE,
    make: withSettings({ 'log.retention.bytes': 1024 }),
    advice: [SAME_DEFAULT],
  },
  {
    name: 'compaction',
    scopes: ONE,
    make: withSettings({ 'log.cleanup.policy': 'compact' }),
    advice: [SAME_DEFAULT],
  },
  {
    name: 'replication',
    scopes: ONE,
    make: withSettings({ 'default.replication.factor': 1 }),
    advice: [SAME_DEFAULT],
  },
  { name: 'wiped', scopes: ONE, make: startWiped, advice: [HEALS], replaces: true },
  {
    name: 'other-volume',
    scopes: ONE,
    make: returnAfterOtherVolume,
    advice: [USE_SUCCESSOR],
    replaces: true,
  },
  { name: 'moved-and-linked', scopes: ONE, make: moveAndLink, advice: [STARTS] },
  {
    name: 'lost-and-new-path',
    scopes: ONE,
    make: startAtNewPath,
    advice: [JOIN_AND_REPLACE],
    replaces: true,
  },
  {
    name: 'survivor-restarted',
    scopes: ONE,
    make: restartSurvivor,
    advice: [HEALS],
    replaces: 2,
    needsLargeLogs: true,
  },
  {
    name: 'replaced-at-same-path',
    scopes: ONE,
    make: replaceByHand,
    advice: [STARTS],
    replaces: true,
    needsLargeLogs: true,
  },
  {
    name: 'damaged',
    scopes: ONE,
    make: (host) => startDamaged(host),
    advice: [DISCARD_DAMAGED],
    replaces: true,
    needsLargeLogs: true,
  },
  {
    name: 'damaged-and-new-path',
    scopes: ONE,
    make: (host) => startDamaged(host, elsewhere(host)),
    advice: [DISCARD_DAMAGED],
    replaces: true,
    needsLargeLogs: true,
  },
  {
    name: 'linked-to-new-disk',
    scopes: ONE,
    make: linkToNewDisk,
    advice: [JOIN_AND_REPLACE],
    replaces: true,
    needsLargeLogs: true,
  },
  {
    name: 'first-local-broker-removed',
    scopes: ['all'],
    make: removeFirstLocalBroker,
    advice: [DISCARD_REMOVED],
    replaces: true,
    needsLargeLogs: true,
    isOnOneMachine: true,
  },
];

function discardWords([, id, quoted, plain]: RegExpExecArray): string[] {
  return ['broker', 'discard', ...(id ? [id.trim()] : []), '--data', (quoted ?? plain)!];
}

function brokerIdOf(host: Host): string {
  return /^node\.id=(\d+)$/m.exec(readFileSync(join(dataOf(host), 'meta.properties'), 'utf8'))![1]!;
}

/** Also follows the advice of `broker replace`, although the path now holds the replacement. */
async function joinAndReplace(host: Host, old: string, operator: Operator): Promise<void> {
  // Without seeds, the replacement is left to the command.
  host.start({ seeds: [] }, ['join', '--join', operator.urls]);
  const [, id] = await host.says(/Broker (\d+) is ready/);
  const output = await operator.run('broker', 'replace', old, id!);
  const words = /"npx flotilla (broker discard \d+ --data) DIR"/.exec(output)![1]!.split(' ');
  for (const step of [async () => {}, () => host.stop()]) {
    await step();
    const { code, stderr } = await operator.attempt(...words, dataOf(host), '--yes');
    assert.equal(code, 1);
    assert.match(stderr, new RegExp(`belongs to broker ${id}, not to broker ${old}`));
  }
  host.start();
}

async function replaceByHand(host: Host, operator: Operator): Promise<void> {
  const old = brokerIdOf(host);
  rmSync(dataOf(host), { recursive: true });
  await joinAndReplace(host, old, operator);
}

/** Two disks are lost. The survivor is stopped while the first replacement copies from it. */
async function restartSurvivor(host: Host, operator: Operator): Promise<void> {
  const { hosts, run, attempt, progress } = operator;
  const [survivor, other] = hosts as [Host, Host];
  await survivor.stop();
  survivor.start({ 'leader.replication.throttled.rate': 1_000_000 });
  await progress(10);
  await other.stop();
  for (const lost of [host, other]) rmSync(dataOf(lost), { recursive: true });
  await eventually(async () => assert.match(await run('cluster', 'recover', '--yes'), /Recovered/));
  host.start();
  const health = async () => (await attempt('cluster', 'health')).stdout.toString();
  await eventually(async () => assert.match(await health(), /has not finished replacing it/));
  await eventually(async () => {
    const described = await run('raft', 'describe', 'large/0');
    assert.match(described, /learner/i);
  });
  await survivor.stop();
  await eventually(async () => assert.match(await health(), /cannot be reached/));
  assert.doesNotMatch(await health(), /Next: npx flotilla cluster recover|empty/);
  const { code, stderr } = await attempt('cluster', 'recover', '--yes');
  assert.equal(code, 1);
  assert.match(stderr, /only whole copy[^]*start it/);
  survivor.start();
  other.start();
}

function startDamaged(host: Host, settings = {}): void {
  writeFileSync(join(dataOf(host), 'hard-state'), 'damaged');
  host.start(settings);
}

function linkToNewDisk(host: Host): void {
  const disk = join(host.directory, 'new disk');
  mkdirSync(disk);
  rmSync(dataOf(host), { recursive: true });
  symlinkSync(disk, dataOf(host));
  host.start();
}

async function removeFirstLocalBroker(
  host: Host,
  { run, healthyBrokers }: Operator,
): Promise<void> {
  // Only the other local brokers may keep the first one from founding a second cluster.
  host.env['FLOTILLA_CLUSTER_ID'] = '';
  host.start();
  await healthyBrokers();
  await run('broker', 'remove', brokerIdOf(host));
}

function startUnmounted(host: Host): void {
  host.unmount();
  host.start();
}

/** As systemd does, this mounts the directory on itself. */
function startAsService(host: Host): void {
  startOnVolume(host, basename(host.mountPoint));
}

async function remount(host: Host): Promise<void> {
  await host.stop();
  startOnVolume(host, 'volume');
}

async function mountLate(host: Host): Promise<void> {
  startUnmounted(host);
  await host.says(/waiting-for-cluster|broker-ready/);
  host.mount();
}

async function startUntilReady(host: Host): Promise<void> {
  host.start();
  await host.says(/broker-ready/);
}

/** Without the cluster's id, three empty hosts found a cluster below their mount points. */
async function foundSecondCluster(host: Host): Promise<void> {
  const id = host.env['FLOTILLA_CLUSTER_ID']!;
  host.env['FLOTILLA_CLUSTER_ID'] = '';
  startUnmounted(host);
  host.env['FLOTILLA_CLUSTER_ID'] = id;
  await host.says(/broker-ready/);
}

function startCopy(host: Host): void {
  host.start({
    ...elsewhere(host),
    'advertised.host': host.settings['peer.host'],
    'peer.host': '127.0.0.9',
  });
}

function startWiped(host: Host): void {
  rmSync(dataOf(host), { recursive: true });
  host.start();
}

function startOnVolume(host: Host, volume: string): void {
  host.unmount();
  host.mount(volume);
  host.start();
}

async function returnAfterOtherVolume(host: Host): Promise<void> {
  startOnVolume(host, 'other');
  await host.says(HEALS.says);
  await host.stop();
  startOnVolume(host, 'volume');
}

function moveAndLink(host: Host): void {
  renameSync(dataOf(host), `${dataOf(host)}-moved`);
  symlinkSync(`${dataOf(host)}-moved`, dataOf(host));
  host.start();
}

function startAtNewPath(host: Host): void {
  host.settings['data.dir'] = join(host.directory, 'new');
  host.start();
}
