// node lookup.mjs ann 24h: what became of a customer's orders
import { kafka } from './kafka.mjs';

const [customer, since = '24h'] = process.argv.slice(2);
const receipts = new Map();
for await (const { value } of kafka.topic('receipts').read({ key: customer, since, until: 'now' })) {
  receipts.set(value.id, value); // a repeated order has the same id
}
for (const { id, product, cents, isPaid } of receipts.values()) {
  console.log(id, product, cents / 100, isPaid ? 'paid' : 'declined');
}
