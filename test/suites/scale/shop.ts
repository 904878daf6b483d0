/**
 * A small shop workload for the console screenshots: orders, payments, shipments, and their
 * consumers.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { TestCluster } from '../../../src/testing/index.ts';

export const SHOP_TOPICS = { orders: 6, payments: 3, shipments: 3 };

const FIRST_ORDER = 48_200;
/**
 * Payments and shipments lag behind by these numbers of orders. For example, order 100 is sent
 * together with the payment for order 93 and the shipment for order 60.
 */
const PAID_AFTER = 7;
const SHIPPED_AFTER = 40;
const WAVE_MS = 5000;
const GOODS = [
  { name: 'tea', price: 6.5 },
  { name: 'mug', price: 9 },
  { name: 'honey', price: 4.8 },
  { name: 'teapot', price: 24 },
  { name: 'biscuits', price: 3.2 },
];
const METHODS = ['card', 'card', 'invoice', 'card', 'transfer'];
const GROUPS = [
  { groupId: 'billing', topics: ['orders', 'payments'], slowness: 1 },
  { groupId: 'warehouse', topics: ['orders', 'shipments'], slowness: 1 },
  // This group consumes 5% slower than orders are produced, so its lag keeps growing.
  { groupId: 'reports', topics: ['orders'], slowness: 1.05 },
];

/** Runs the producer and the consumers until `end` is aborted. */
export async function runShop(cluster: TestCluster, end: AbortSignal): Promise<void> {
  const kafka = cluster.kafka();
  const startedMs = Date.now();
  const consumers = GROUPS.map(async ({ groupId, topics, slowness }) => {
    const consumer = kafka.consumer({ groupId });
    await consumer.connect();
    await consumer.subscribe({ topics });
    await consumer.run({
      autoCommitInterval: 500,
      eachMessage: async ({ message }) => {
        const dueMs = startedMs + (Number(message.timestamp) - startedMs) * slowness;
        if (slowness > 1 && !end.aborted) await sleep(Math.max(0, dueMs - Date.now()));
      },
    });
    return consumer;
  });
  const producer = kafka.producer();
  await producer.connect();
  for (let order = FIRST_ORDER; !end.aborted; order += 1) {
    const topicMessages = [
      { topic: 'orders', messages: [orderMessage(order)] },
      { topic: 'payments', messages: [paymentMessage(order - PAID_AFTER)] },
      { topic: 'shipments', messages: [shipmentMessage(order - SHIPPED_AFTER)] },
    ];
    await producer.sendBatch({ topicMessages });
    // Customers come in waves.
    await sleep(70 + 35 * Math.sin(Date.now() / WAVE_MS));
  }
  await producer.disconnect();
  for (const consumer of await Promise.all(consumers)) await consumer.disconnect();
}

function orderMessage(order: number) {
  const items = itemsOf(order).map(({ name }) => name);
  return message(order, { customer: customerOf(order), total: totalOf(order), items });
}

function paymentMessage(order: number) {
  const method = METHODS[order % METHODS.length];
  return message(order, { amount: totalOf(order), currency: 'EUR', method });
}

function shipmentMessage(order: number) {
  return message(order, { status: 'packed', parcels: order % 7 === 0 ? 2 : 1 });
}

function message(order: number, value: object) {
  return { key: `order-${order}`, value: JSON.stringify(value) };
}

function customerOf(order: number): number {
  return 1000 + ((order * 7919) % 997);
}

function itemsOf(order: number) {
  return GOODS.filter((_, at) => (order * 11 + at * at) % (at + 2) === 0 || at === order % 5);
}

function totalOf(order: number): number {
  const total = itemsOf(order).reduce((sum, { price }) => sum + price, 0);
  return Number(total.toFixed(2));
}
