/** Runs the NestJS guide's service, and a `ClientKafka`, with the client installed as `kafkajs`. */
import assert from 'node:assert/strict';
import { startCluster } from '../../../src/testing/index.ts';
import { programOf } from './examples.ts';
import type { Project } from './project.ts';

const OPTIONS = {
  module: 'nodenext',
  experimentalDecorators: true,
  emitDecoratorMetadata: true,
  skipLibCheck: true,
  types: ['node'],
};

const client = (url: string): string => `
import { ClientKafka, MessagePattern } from '@nestjs/microservices';
import { firstValueFrom } from 'rxjs';
@Controller()
class Prices {
  @MessagePattern('prices')
  price(@Payload() order: { item: string }) {
    return { price: order.item.length };
  }
}
@Module({ controllers: [Prices] })
class Shop {}
const options = (groupId: string) => ({ client: { brokers: ['${url}'] }, consumer: { groupId } });
const shop = await NestFactory.createMicroservice(Shop, { transport: Transport.KAFKA, options: options('shop') });
await shop.listen();
const kafka = new ClientKafka(options('web'));
kafka.subscribeToResponseOf('prices');
await kafka.connect();
const printed = new Promise((resolve) => {
  const { log } = console;
  console.log = (line) => resolve(log(line));
});
await firstValueFrom(kafka.emit('orders', { item: 'tea' }));
await printed;
console.log(JSON.stringify(await firstValueFrom(kafka.send('prices', { item: 'tea' }))));
await Promise.all([kafka.close(), shop.close(), app.close()]);
`;

export async function checkNest(project: Project): Promise<void> {
  const topics = { orders: 1, prices: 1, 'prices.reply': 1 };
  await using cluster = await startCluster({ brokers: 1, topics });
  const service = programOf('docs/guides/nestjs.md', 'main.ts', cluster.urls);
  project.write('main.mts', service + client(cluster.url));
  project.write('tsconfig.json', JSON.stringify({ files: ['main.mts'], compilerOptions: OPTIONS }));
  await project.run('tsc');
  const output = await project.run('node', 'main.mjs');
  assert.match(output, /^Ordered tea\n\{"price":3\}$/m);
  assert.doesNotMatch(output, /WARN|ERROR/);
}
