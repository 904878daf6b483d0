// Charges customers, and writes what came of it. Start as many of these as you like.
import { kafka } from './kafka.mjs';

const BANK = process.env.BANK ?? 'http://127.0.0.1:3001';
const receipts = kafka.topic('receipts');
const payments = kafka.topic('orders').consumer({
  groupId: 'payments',
  concurrency: 50,
  retryLater: { delays: ['1s', '5s', '30s'] },
});
process.on('SIGTERM', () => kafka.close({ graceMs: 10_000 }));

await payments.run(async ({ value: order }) => {
  await receipts.send({ key: order.customer, value: { ...order, isPaid: await charge(order) } });
});
await payments.closed;

/** A killed worker may have asked already. The bank charges once for each key, however often it is asked. */
async function charge({ id, cents }) {
  const headers = { 'idempotency-key': id };
  const { ok, status } = await fetch(`${BANK}/${cents}`, { method: 'POST', headers });
  if (ok || status === 402) return ok;
  throw new Error(`The bank answered ${status}.`);
}
