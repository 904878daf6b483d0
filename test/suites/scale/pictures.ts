import { writeFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TestCluster } from '../../../src/testing/index.ts';
import { chromiumPath } from '../../support/chromium.ts';
import { ConsoleRig } from '../../support/console-rig.ts';
import { runShop, SHOP_TOPICS } from './shop.ts';
import { smallPng } from './small-png.ts';

const DIRECTORY = 'docs/console';
const WIDTH = 1440;
/**
 * The screenshots to take. If `messages` is set, the screenshot is delayed until the Raft diagram
 * shows that many messages in flight.
 */
const PICTURES = [
  { name: 'overview', address: '/', height: 730 },
  { name: 'topic', address: '/topics/orders', height: 560 },
  { name: 'partition', address: '/topics/orders/0', height: 660, messages: 8 },
  { name: 'learn', address: '/learn?story=figure-8&at=505', height: 650 },
];
const SCHEMES = [
  { colorScheme: 'light', ending: '' },
  { colorScheme: 'dark', ending: '-dark' },
] as const;
/** Uses realistic Raft timing for the screenshots. */
const CONFIG = {
  'console.writes': true,
  'raft.tick.ms': 50,
  'raft.heartbeat.ms': 150,
  'raft.election.timeout.min.ms': 600,
  'raft.election.timeout.max.ms': 1200,
};
const BEFORE_FAULT_MS = 15_000;
/**
 * How long to wait after the fault before taking the screenshots. The charts show the last minute,
 * so this wait fills them with data.
 */
const AFTER_FAULT_MS = 75_000;
const SETTLE_MS = 3000;

/**
 * Takes the console screenshots for docs/operate/console.md, in the light and dark themes, while
 * the cluster runs a sample shop workload.
 */
export async function showPictures(tell: (line: string) => void): Promise<string> {
  if (chromiumPath === undefined)
    throw new Error('Chromium is not installed (apt-get install chromium)');
  const rig = await ConsoleRig.start({ topics: SHOP_TOPICS, config: CONFIG, storage: 'disk' });
  const end = new AbortController();
  try {
    const shop = runShop(rig.cluster, end.signal);
    await sleep(BEFORE_FAULT_MS);
    await changeLeader(rig.cluster);
    tell(`taking the screenshots in ${AFTER_FAULT_MS / 1000} s`);
    await sleep(AFTER_FAULT_MS);
    for (const picture of PICTURES) await take(rig, picture);
    end.abort();
    await shop;
  } finally {
    await rig.stop();
  }
  return `${PICTURES.length * SCHEMES.length} pictures in ${DIRECTORY}; look at them before you commit them`;
}

/** Forces a leader change, so that the partition has some history to show in the screenshots. */
async function changeLeader(cluster: TestCluster): Promise<void> {
  const leader = await cluster.leaderOf('orders', 0);
  await cluster.kill(leader);
  await cluster.leaderOf('orders', 0);
  await cluster.restart(leader);
}

async function take(
  rig: ConsoleRig,
  { name, address, height, messages }: (typeof PICTURES)[number],
): Promise<void> {
  const viewport = { width: WIDTH, height };
  const page = await rig.open(address, { viewport, locale: 'en-GB', timezoneId: 'UTC' });
  await sleep(SETTLE_MS);
  for (const { colorScheme, ending } of SCHEMES) {
    await page.emulateMedia({ colorScheme });
    if (messages !== undefined) {
      const last = page.locator('.raft-message').nth(messages - 1);
      await last.waitFor({ state: 'attached' });
    }
    writeFileSync(`${DIRECTORY}/${name}${ending}.png`, smallPng(await page.screenshot()));
  }
  await page.close();
}
