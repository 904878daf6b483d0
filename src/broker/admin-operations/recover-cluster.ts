/** The operation of `flotilla cluster recover`. */
import type { RecoveryPlan, RecoveryRequest } from '../../api/recovery-plan.ts';
import { MalformedBytes } from '../../base/byte-reader.ts';
import { NODE_ID_MAX, nodeId } from '../../model/ids.ts';
import { planRecovery } from '../recovery/plan-recovery.ts';
import { recoveryQuery } from '../recovery/recovery-query.ts';
import { operation } from './define-admin-operation.ts';
import { requestIn, responseIn } from './codecs.ts';
import { readJson } from '../../cluster/broker-query.ts';

export const recoverCluster = operation({
  name: 'recover-cluster',
  needs: 'alter',
  request: requestIn(
    'recoverCluster',
    ({ isConfirmed, lost, archiveWaitMs }): RecoveryRequest => {
      if (lost?.some((id) => id > NODE_ID_MAX)) throw new MalformedBytes('a node id is too high');
      if (isConfirmed !== true) return {};
      return { lost: (lost ?? []).map(nodeId), ...(archiveWaitMs != null && { archiveWaitMs }) };
    },
    ({ lost, archiveWaitMs }) => ({
      isConfirmed: lost !== undefined,
      lost: [...(lost ?? [])],
      ...(archiveWaitMs !== undefined && { archiveWaitMs }),
    }),
  ),
  answer: responseIn(
    'recoveryPlan',
    (text) => {
      const plan = readJson<RecoveryPlan>(text, ({ partitions }) => Array.isArray(partitions));
      if (plan === undefined) throw new MalformedBytes('the recovery plan is not valid');
      return plan;
    },
    (plan) => JSON.stringify(plan),
  ),
  changesIn: ({ lost }, { recovered, isStored }) => {
    if (recovered.length === 0 && !isStored) return [];
    const details = { lost: lost?.join(',') ?? '', partitions: recovered.length };
    return [['cluster-changed', { operation: 'recover-cluster', ...details }]];
  },
  question: recoveryQuery,
  execute: (broker, { lost, archiveWaitMs }) =>
    lost === undefined ? planRecovery(broker) : broker.recovery.confirm(lost, archiveWaitMs),
});
