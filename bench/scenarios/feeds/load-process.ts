/** Runs the methods of `Load` that its parent names. An error ends the process. */
import { flotillaClients, natsClients } from './clients.ts';
import { Load } from './load.ts';

const [system, ...urls] = process.argv.slice(2);
const load = new Load(system === 'nats' ? natsClients() : await flotillaClients(), urls);

process.on('disconnect', () => process.exit());
process.on('message', ([method, ...args]: [keyof Load, never, never, never]) => {
  const run: (...values: typeof args) => Promise<unknown> = load[method].bind(load);
  void run(...args).then((result) => process.send!({ result }));
});
process.send!({});
