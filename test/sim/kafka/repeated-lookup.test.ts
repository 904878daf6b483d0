// Goal: a producer that reconnects stays with its coordinator, because only the broker that sees its
// next transaction can recognize a delayed EndTxn.
// Method: simulated brokers, and connections that use the same request versions as the real client.
import { expect, test } from 'vitest';
import { ProfiledClient } from '../../support/kafka-client-profiles.ts';
import { onStage, STATES } from '../../support/transaction-stage.ts';

const TRANSACTION = 1;

test('@platformatic/kafka gets the same coordinator each time that it asks', () =>
  onStage({ hasGateways: true }, async (stage) => {
    const client = await ProfiledClient.connect(stage, 'platformatic on a later connection');
    const { transactionalId } = await client.start();
    await stage.lead(STATES, 2);
    const request = { keyType: TRANSACTION, coordinatorKeys: [transactionalId] };
    const lookUp = async () =>
      (await client.raw.ask('FindCoordinator', 6, request)).coordinators[0]!.nodeId;
    expect([await lookUp(), await lookUp(), await lookUp()]).toEqual([2, 2, 2]);
  }));
