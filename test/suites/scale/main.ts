/**
 * `npm run suite -- scale [ITEM...]` verifies this release's claims at full scale, and prints one line of
 * figures per item. The tests in the parent directory are smaller versions of the same checks.
 * Exits with code 1 if a claim does not hold.
 */
import { showAging } from './aging.ts';
import { showHeapCosts } from './heap-costs.ts';
import { showBigMove } from './big-move.ts';
import { showCompressedFlood } from './compressed-flood.ts';
import { showConsole } from './console.ts';
import { showDeploys } from './deploys.ts';
import { showDisconnects } from './disconnects.ts';
import { showExactlyOnce } from './exactly-once/show.ts';
import { showFailingKeys } from './failing-keys.ts';
import { showGroup } from './group.ts';
import { showIdleConnections } from './idle-connections.ts';
import { showIdleConsumers } from './idle-consumers.ts';
import { showJsonMembers } from './json-members.ts';
import { showKafkaFailover } from './kafka-failover.ts';
import { showKafkaGroup } from './kafka-group.ts';
import { showKafkaIdempotent } from './kafka-idempotent.ts';
import { showKafkajsMoves } from './kafkajs-moves.ts';
import { showKillsOfAll, showLeaderKills } from './kills.ts';
import { showLargeCluster } from './large-cluster.ts';
import { showLargeGroup } from './large-group.ts';
import { showLargeTable } from './large-table.ts';
import { showLongLog } from './long-log.ts';
import { showManyPartitions } from './many-partitions.ts';
import { showManySubscribers } from './many-subscribers.ts';
import { showMembers } from './members.ts';
import { showMemory } from './memory.ts';
import { showMixedVersions } from './mixed-versions.ts';
import { showOldUpgrade } from './old-upgrade.ts';
import { showPictures } from './pictures.ts';
import { showPowerCuts } from './power-cut.ts';
import { showQueue } from './queue/show.ts';
import { showRetentionMonth } from './retention-month.ts';
import { showRollingRestart } from './rolling-restart.ts';
import { showScheduled } from './scheduled.ts';
import { showSlowConsumers } from './slow-consumers.ts';
import { showSlowDisk } from './slow-disk.ts';
import { showSlowSubscriber } from './slow-subscriber.ts';
import { showSoak } from './soak/show.ts';
import { showStart } from './start.ts';
import { showUnauthenticated } from './unauthenticated.ts';
import { showText } from './text.ts';
import { showUpgrade } from './upgrade.ts';
import { showYear } from './year.ts';

type Item = (tell: (line: string) => void) => Promise<string>;

const ITEMS: Readonly<Record<string, Item>> = {
  text: () => showText(0),
  'text-leader-changes': () => showText(5),
  kills: showLeaderKills,
  'kill-all': showKillsOfAll,
  'power-cut': showPowerCuts,
  start: showStart,
  memory: showMemory,
  aging: showAging,
  'retention-month': showRetentionMonth,
  year: showYear,
  'heap-costs': showHeapCosts,
  'idle-connections': showIdleConnections,
  'idle-consumers': showIdleConsumers,
  console: showConsole,
  'slow-subscriber': showSlowSubscriber,
  'slow-consumers': showSlowConsumers,
  'compressed-flood': showCompressedFlood,
  'json-members': showJsonMembers,
  unauthenticated: showUnauthenticated,
  disconnects: showDisconnects,
  group: showGroup,
  'failing-keys': showFailingKeys,
  'large-group': showLargeGroup,
  'large-cluster': showLargeCluster,
  'rolling-restart': showRollingRestart,
  queue: showQueue,
  deploys: showDeploys,
  scheduled: showScheduled,
  'kafka-group': showKafkaGroup,
  'kafka-failover': showKafkaFailover,
  'kafka-idempotent': showKafkaIdempotent,
  'slow-disk': showSlowDisk,
  'kafkajs-moves': showKafkajsMoves,
  'exactly-once': showExactlyOnce,
  members: showMembers,
  'big-move': showBigMove,
  upgrade: showUpgrade,
  'mixed-versions': showMixedVersions,
  'old-upgrade': showOldUpgrade,
  'many-partitions': showManyPartitions,
  'long-log': showLongLog,
  'large-table': showLargeTable,
  'many-subscribers': showManySubscribers,
  soak: showSoak,
  pictures: showPictures,
};
/**
 * `pictures` runs only on request, because it verifies nothing and overwrites the screenshots in
 * docs/.
 */
const BY_DEFAULT = Object.keys(ITEMS).filter((name) => name !== 'pictures');

async function main(wanted: readonly string[]): Promise<number> {
  const names = wanted.length === 0 ? BY_DEFAULT : wanted;
  const unknown = names.find((name) => ITEMS[name] === undefined);
  if (unknown !== undefined) {
    console.error(`There is no item "${unknown}". Choose from: ${Object.keys(ITEMS).join(', ')}.`);
    return 1;
  }
  let exitCode = 0;
  for (const name of names) {
    try {
      console.log(`${name}: ${await ITEMS[name]!((line) => console.error(`  ${line}`))}`);
    } catch (error) {
      console.log(`${name}: FAILED: ${error instanceof Error ? error.message : String(error)}`);
      exitCode = 1;
    }
  }
  return exitCode;
}

process.exit(await main(process.argv.slice(2)));
