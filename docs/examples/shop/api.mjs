// POST /orders { customer, product, cents } answers 202 once the order is on the disks of a majority. Who gets another answer,
// or none, sends it again with the same Idempotency-Key: that is the same order.
import { randomUUID } from 'node:crypto';
import { createServer } from 'node:http';
import { json } from 'node:stream/consumers';
import { kafka } from './kafka.mjs';

const BODY_BYTES_MAX = 10_000;
const orders = kafka.topic('orders', { producer: { bufferWaitMsMax: 0 } });

async function take({ method, url, headers }, body) {
  if (method !== 'POST' || url !== '/orders') return [404, { error: 'Use POST /orders.' }];
  if (!(headers['content-length'] <= BODY_BYTES_MAX)) return [413, { error: 'This is no order.' }];
  const { customer, product, cents } = (await json(body).catch(() => null)) ?? {};
  if (typeof customer !== 'string' || typeof product !== 'string' || !Number.isInteger(cents)) {
    return [400, { error: 'An order needs a customer, a product and cents.' }];
  }
  const id = headers['idempotency-key'] ?? randomUUID();
  await orders.send({ key: customer, value: { id, customer, product, cents } });
  return [202, { id }];
}

const server = createServer((request, response) => {
  const answer = ([status, body]) =>
    response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
  take(request, request).then(answer, (error) => answer([503, { error: error.message }]));
}).listen(process.env.PORT ?? 3000, '127.0.0.1');
process.on('SIGTERM', () => server.close(() => kafka.close()));
