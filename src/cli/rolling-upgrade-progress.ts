/**
 * Derives the progress of a rolling upgrade from the metadata levels that the brokers registered
 * (metadata/metadata-feature-level.ts).
 */
import type { BrokerApi } from '../api/broker-api.ts';
import { listBrokers } from '../broker/admin-operations/list-brokers.ts';
import { listLoads } from '../broker/admin-operations/list-loads.ts';
import { failuresIn, successesIn } from '../cluster/query-result.ts';
import { showForming } from '../metadata/forming.ts';
import { CliError } from './cli-error.ts';

export interface UpgradeState {
  readonly sentence: string;
  /** The brokers that must be upgraded before the upgrade can be finalized. */
  readonly older: readonly number[];
  /** True if all brokers are upgraded, so the only remaining step is `--finalize`. */
  readonly canFinish: boolean;
  /** The brokers that did not report their version. */
  readonly unasked?: readonly number[];
}

export const FINISH = 'npx flotilla cluster upgrade --finalize';

export async function readUpgradeState(broker: Pick<BrokerApi, 'ask'>): Promise<UpgradeState> {
  const { level, brokers, forming } = await broker.ask(listBrokers, {});
  const members = brokers.filter(({ state }) => state !== 'removed');
  if (members.length === 0) throw new CliError('No broker has registered yet.', 'try again soon.');
  if (forming) return { sentence: `${showForming(forming)}.`, older: [], canFinish: false };
  return upgradeStateOf(level, members);
}

export function upgradeStateOf(
  level: number,
  members: readonly { readonly nodeId: number; readonly level: number }[],
): UpgradeState {
  const reached = Math.min(...members.map((broker) => broker.level));
  if (level < reached) {
    const sentence = `All brokers run the new version. When you are sure that you will not need to roll back, run: ${FINISH}`;
    return { sentence, older: [], canFinish: true };
  }
  const isMixed = members.some((broker) => broker.level > reached);
  if (!isMixed) return { sentence: 'The cluster is up to date.', older: [], canFinish: false };
  return waitingFor(members.filter((broker) => broker.level === reached));
}

/** A busy broker can miss the short deadline of one query. */
const QUERIES_MAX = 5;

/** Releases can share a metadata level. Undefined if every broker reports the same version. */
export async function readVersionState(
  broker: Pick<BrokerApi, 'ask'>,
): Promise<UpgradeState | undefined> {
  const versions = new Map<number, string | undefined>();
  let unasked: number[] = [];
  for (let query = 0; query < QUERIES_MAX; query += 1) {
    const loads = await broker.ask(listLoads, {});
    for (const { nodeId, own } of successesIn(loads)) versions.set(nodeId, own.version);
    unasked = failuresIn(loads)
      .map(({ nodeId }) => nodeId)
      .filter((id) => !versions.has(id));
    if (unasked.length === 0) break;
  }
  const state = versionStateOf(
    [...versions].flatMap(([nodeId, version]) => (version ? { nodeId, version } : [])),
  );
  if (unasked.length === 0) return state;
  const who = `${unasked.length === 1 ? 'Broker' : 'Brokers'} ${unasked.join(', ')}`;
  const unknown = `${who} did not report a version, and may run an older one. See why with: npx flotilla cluster health`;
  return {
    older: [],
    canFinish: false,
    ...state,
    sentence: state ? `${state.sentence} ${unknown}` : unknown,
    unasked,
  };
}

export function versionStateOf(
  brokers: readonly { readonly nodeId: number; readonly version: string }[],
): UpgradeState | undefined {
  const older = brokers.filter(({ version }) =>
    brokers.some((other) => version.localeCompare(other.version, 'en', { numeric: true }) < 0),
  );
  return older.length === 0 ? undefined : waitingFor(older);
}

function waitingFor(brokers: readonly { readonly nodeId: number }[]): UpgradeState {
  const older = brokers.map(({ nodeId }) => nodeId);
  const who = older.length === 1 ? `broker ${older[0]} runs` : `brokers ${older.join(', ')} run`;
  const sentence = `The upgrade is not complete: ${who} an older version.`;
  return { sentence, older, canFinish: false };
}
