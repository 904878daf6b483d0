/** The list of all admin operations. See admin-operations/define-admin-operation.ts. */
export { brokerDisk } from './admin-operations/broker-disk-usage.ts';
export { brokerSettings } from './admin-operations/describe-broker-settings.ts';
export { changeQuotas } from './admin-operations/change-quotas.ts';
export { changeUsers } from './admin-operations/alter-user-credentials.ts';
export { createAcls } from './admin-operations/create-acls.ts';
export { deleteAcls } from './admin-operations/delete-acls.ts';
export { deleteForUndo, describeDeletedTopic } from './admin-operations/deleted-topics.ts';
export { deleteRecords } from './admin-operations/delete-records.ts';
export { describeSelf } from './admin-operations/describe-local-broker.ts';
export { explainAccess } from './admin-operations/explain-authorization-decision.ts';
export { finalizeUpgrade } from './admin-operations/finalize-upgrade.ts';
export { groupConfigs } from './admin-operations/describe-group-configs.ts';
export { changeGroupConfigs, listConfiguredGroups } from './admin-operations/group-configs.ts';
export { describeGroupHistory } from './admin-operations/describe-group-history.ts';
export { listAcls } from './admin-operations/list-acls.ts';
export { listBrokers } from './admin-operations/list-brokers.ts';
export { listLags } from './admin-operations/list-lagging-replicas.ts';
export { listLoads } from './admin-operations/list-loads.ts';
export { listMoves } from './admin-operations/list-partition-reassignments.ts';
export { listQuotas } from './admin-operations/list-quotas.ts';
export { listUsers } from './admin-operations/list-users.ts';
export { logSizes } from './admin-operations/describe-topic-sizes.ts';
export { movePartitions } from './admin-operations/reassign-partitions.ts';
export { openTransactions } from './admin-operations/list-open-transactions.ts';
export { describePartitionHistory } from './admin-operations/partition-history.ts';
export { describeRaftGroup } from './admin-operations/describe-raft-group.ts';
export { recoverCluster } from './admin-operations/recover-cluster.ts';
export { flushArchive } from './admin-operations/flush-archive.ts';
export { registerBroker } from './admin-operations/register-broker.ts';
export { repairArchive, resetArchive, resetBucket } from './admin-operations/reset-archive.ts';
export {
  beginRestore,
  finishRestore,
  importRecords,
  markAccessRestore,
} from './admin-operations/restore.ts';
export {
  cancelScheduled,
  listScheduled,
  scheduleRecords,
} from './admin-operations/scheduled-records.ts';
export { setBrokerState } from './admin-operations/set-broker-state.ts';
