import { byController } from './define-controller-operation.ts';

/**
 * Finalizes a rolling upgrade. After that, brokers of an older version can no longer take part in
 * the cluster.
 */
export const finalizeUpgrade = byController('finalize-upgrade', () => ({}));
