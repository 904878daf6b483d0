// oxlint-disable import/no-default-export -- Next.js requires a default export.
// The server produces a record, and a client component reads it in the browser.
import { Kafka } from 'flotilla-client';
import { Latest } from './latest.jsx';

export default async function Page({ searchParams }) {
  const { broker } = await searchParams;
  const producer = new Kafka({ brokers: [broker] }).producer();
  await producer.connect();
  await producer.send({ topic: 'demo', messages: [{ value: 'hello' }] });
  await producer.disconnect();
  return <Latest broker={broker} />;
}
