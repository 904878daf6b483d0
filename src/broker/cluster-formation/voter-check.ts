/**
 * Prevents brokers with wiped disks from forming a second cluster. With `broker start --voters`,
 * the node id and the cluster id are fixed. If a majority of the voters lost their disks, they
 * could form an empty cluster that has the original cluster's id.
 *
 * So before a broker formats an empty data directory, it asks the other voters whether they have
 * seen its node id with a different directory. It reuses the request from
 * identity-check.ts, because every released version supports that request.
 *
 * If some voters do not respond in time, the broker formats anyway, because a new cluster must be
 * able to start with only a majority of its voters. In that case a wiped disk can go undetected.
 * Brokers that use the `seeds` setting instead of `--voters` do not run this risk.
 */
import { showSeed } from '../../config/parse-seed-addresses.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { askAt } from '../../host/peers/identity-check.ts';
import type { Hello } from '../../host/peers/handshake-frame-codec.ts';
import { sleep } from '../../platform/timers.ts';
import {
  readWholeFile,
  removeIfThere,
  replaceFile,
} from '../../storage/disk/checksummed-binary-file.ts';
import {
  FORMAT_REJECTED,
  requireUnformatted,
  type MetaProperties,
  type MetaVoter,
} from '../../storage/meta-properties.ts';
import {
  LISTEN_FIRST_MS,
  listenWhileEmpty,
  type EmptyBrokerModules,
} from './formation-listener.ts';

const RETRY_MS = 250;
const SILENT_VOTER_TIMEOUT_MS = 30_000;
/**
 * Formatting is blocked for this long after a connection from a broker that is not in the voter
 * list. Such a broker joined the cluster after it was formed, which proves that the cluster already
 * exists.
 */
const MEMBER_MEMORY_MS = 15_000;
const ADVICE =
  'Start this broker with FLOTILLA_SEEDS, or with "npx flotilla broker join", so that it joins under a new id. If a majority of the brokers has lost its data for good, continue with the remaining brokers: npx flotilla cluster recover';

type VoterStatus = 'agrees' | 'knows-this-broker' | 'silent';

/** Resolves with true once the directory may be formatted, or with false if the signal is aborted. */
export async function checkVoters(
  config: BrokerConfig,
  meta: MetaProperties,
  modules: EmptyBrokerModules,
): Promise<boolean> {
  const { clock, disk, logger, signal } = modules;
  const { dataDir } = config;
  await requireUnformatted(disk, dataDir);
  // The directory may be new, and the marker is durable only if the directory is.
  await disk.syncDirectory(dataDir.slice(0, dataDir.lastIndexOf('/')) || '/');
  const marker = `${dataDir}/${FORMAT_REJECTED}`;
  // Normally the broker formats the disk after a timeout, even if some voters have not responded.
  // That is unsafe once another broker has reported that this disk was wiped. The marker file
  // records such a report, so that it survives a restart.
  let wasRejected = (await readWholeFile(disk, marker)) !== undefined;
  const others = meta.voters.filter(({ nodeId }) => nodeId !== meta.nodeId);
  const startedMs = clock.monotonic();
  let joiner: { readonly nodeId: number; readonly seenMs: number } | undefined;
  const closeListener = await listenWhileEmpty(config, modules, {
    dialedBy: ({ nodeId, clusterId }) => {
      if (clusterId !== meta.clusterId || meta.voters.some((one) => one.nodeId === nodeId)) return;
      joiner = { nodeId, seenMs: clock.monotonic() };
    },
  });
  try {
    while (!signal.aborted) {
      const statuses = await Promise.all(others.map((voter) => queryVoter(voter, meta, modules)));
      const nowMs = clock.monotonic();
      const silent = others.filter((_, at) => statuses[at] === 'silent');
      const witness =
        others[statuses.indexOf('knows-this-broker')] ??
        (joiner !== undefined && nowMs - joiner.seenMs < MEMBER_MEMORY_MS ? joiner : undefined);
      if (witness !== undefined) {
        if (!wasRejected) await replaceFile(disk, dataDir, FORMAT_REJECTED, new Uint8Array(0));
        wasRejected = true;
        const reason = `Broker ${witness.nodeId} already knows broker ${meta.nodeId} with another data directory, so this disk was wiped or replaced and must not vote.`;
        modules.waiting([reason, ADVICE]);
      } else if (
        silent.length > 0 &&
        (wasRejected || nowMs - startedMs < SILENT_VOTER_TIMEOUT_MS)
      ) {
        modules.waiting(silent.map((voter) => `Waiting for the voter at ${showSeed(voter)}.`));
      } else if (nowMs - startedMs >= LISTEN_FIRST_MS) {
        if (silent.length > 0) logger.warn('voters-not-checked', { silent: silent.map(showSeed) });
        await removeIfThere(disk, marker);
        return true;
      }
      await sleep(clock, RETRY_MS, signal).catch(() => undefined);
    }
    return false;
  } finally {
    await closeListener();
  }
}

async function queryVoter(
  { host, port }: MetaVoter,
  { nodeId, directoryId, clusterId, formatId }: Hello,
  modules: EmptyBrokerModules,
): Promise<VoterStatus> {
  const self = { nodeId, directoryId, clusterId, formatId };
  const response = await askAt({ host, port }, self, modules);
  response?.connection.close('the check is complete');
  const opening = response?.opening;
  if (opening?.kind === 'hello') return 'agrees';
  if (opening?.kind !== 'refusal') return 'silent';
  if (opening.cause === 'unformatted') return 'agrees';
  return opening.cause === undefined ? 'silent' : 'knows-this-broker';
}
