// Goal: a wrong peer address or a failed handshake does not stop a healthy broker or close its
// working connections.
// Method: brokers on a simulated network.
import { expect, test } from 'vitest';
import { encodeHello } from '../../../../src/host/peers/handshake-frame-codec.ts';
import { askAt } from '../../../../src/host/peers/identity-check.ts';
import { decodeStarts } from '../../../../src/host/files/start-history.ts';
import { nodeId } from '../../../../src/model/ids.ts';
import { readWholeFile } from '../../../../src/storage/disk/checksummed-binary-file.ts';
import { helloOf, hostOf, PEER_PORT } from '../../../support/peer-rig.ts';
import { DATA, introduce, replicaIdOf, startHost } from '../../../support/host-rig.ts';
import { simulatedWorld, sleep } from '../../../support/worlds.ts';

test("a broker keeps running and reports the problem if a peer's configured address is the broker's own address", async () => {
  const { simulation, clock } = simulatedWorld();
  const work = async (): Promise<void> => {
    const host = await startHost(simulation, 1);
    let isExcluded = false;
    void host.excluded.then(() => (isExcluded = true));
    host.peers.set([{ ...replicaIdOf(2), address: { host: hostOf(1), port: PEER_PORT } }]);
    await sleep(clock, 3000);
    expect(isExcluded).toBe(false);
    expect(host.peers.refusal).toBe('broker 1 has connected to itself; check the addresses');
    await host.stop();
  };
  await simulation.run(work());
});

test('a broker stays connected to a peer when a second process claims to be that peer and then aborts the handshake', async () => {
  const { simulation, clock } = simulatedWorld();
  const work = async (): Promise<void> => {
    const hosts = [await startHost(simulation, 1), await startHost(simulation, 2)];
    for (const host of hosts) introduce(host, [1, 2]);
    await sleep(clock, 1000);
    const { peers } = hosts[1]!;
    expect(peers.isConnected(nodeId(1))).toBe(true);

    // A second process connects to broker 2 as broker 1. It then aborts the handshake, as a broker
    // does when it finds that its data directory is outdated.
    const starts = await readWholeFile(simulation.disk(hostOf(1)), `${DATA}/starts`);
    const hello = helloOf(1, { start: decodeStarts(starts!, 'starts').own.at(-1)! });
    const network = simulation.network.node('replaced');
    const answer = await askAt({ host: hostOf(2), port: PEER_PORT }, hello, { clock, network });
    expect(answer?.opening?.kind).toBe('hello');
    answer!.connection.send([encodeHello({ kind: 'refusal', reason: 'old', cause: 'outdated' })]);
    await sleep(clock, 1000);

    expect(peers.isConnected(nodeId(1))).toBe(true);
    expect([...peers.absences]).toEqual([]);
    for (const host of hosts) await host.stop();
  };
  await simulation.run(work());
});
