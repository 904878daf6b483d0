// Starts and stops many clusters, one after another, and prints the resources that are still in
// use, so that a test can detect leaks. Usage:
//   node --expose-gc <this file> <module> <count>
import { readdirSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

const [modulePath, count] = process.argv.slice(2);
const { startCluster } = await import(modulePath);

function looksAt() {
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return {
    resources: process
      .getActiveResourcesInfo()
      .filter((name) => name !== 'PipeWrap')
      .sort(),
    listeners: process.eventNames().map((name) => `${String(name)} ${process.listenerCount(name)}`),
    directories: readdirSync(tmpdir()).filter((name) => name.startsWith('flotilla-testing-')),
    heapBytes: heapUsed + arrayBuffers,
  };
}

/**
 * Measures resource use after several rounds of waiting and garbage collection. A closed handle is
 * released only in the next event loop iteration, and some garbage needs a second collection.
 */
async function settled() {
  for (let round = 0; round < 3; round += 1) {
    await sleep(10);
    global.gc();
  }
  return looksAt();
}

async function oneCluster(number) {
  const storage = number % 10 === 0 ? 'disk' : 'memory';
  const cluster = await startCluster({ storage, topics: { orders: 2 } });
  const client = await cluster.client();
  await client.describeTopics(['orders']);
  if (number % 5 === 0) {
    const leader = await cluster.leaderOf('orders');
    await cluster.kill(leader);
    cluster.partition(1, 2);
  }
  // Stop the cluster without waiting for the brokers to finish what they are doing.
  await cluster[Symbol.asyncDispose]();
}

const before = await settled();
const looks = [];
for (let number = 1; number <= Number(count); number += 1) {
  await oneCluster(number);
  if (number % 10 === 0) looks.push(await settled());
}
console.log(JSON.stringify({ before, looks }));
