/**
 * Checks a broker's machine using its configuration and data directory. It opens no connections and
 * works while the broker is stopped.
 */
import { X509Certificate } from 'node:crypto';
import { constants, existsSync } from 'node:fs';
import { access, readFile } from 'node:fs/promises';
import { isIP } from 'node:net';
import { join } from 'node:path';
import { endpointOf } from '../../cluster/advertised-addresses.ts';
import type { BrokerConfig } from '../../config/resolved-config.ts';
import { diskSpace } from '../../nodejs/disk-space.ts';
import { NodeDisk } from '../../nodejs/node-disk.ts';
import {
  LOCAL_BROKERS,
  META_PROPERTIES,
  readMetaProperties,
  requireUnformatted,
} from '../../storage/meta-properties.ts';
import { examineBroker, isFor } from '../../transport/verify-broker-certificate.ts';
import { diskSpaceCheck, expiryCheck } from './per-broker-checks.ts';
import { ok, problem, type Check } from './check-result.ts';
import { listenersOfSilentClients, SILENT_CLIENTS } from '../../config/warnings.ts';
import { memoryShortageOf } from '../../config/memory-shortage.ts';
import { storedBrokerCount } from '../local-brokers/data-directories.ts';
import { availableMemory, memoryOfEach } from '../../nodejs/available-memory.ts';
import { suspectValues } from '../../nodejs/suspect-values.ts';
import { readTextFile } from '../../nodejs/read-text-file.ts';
import { foreignFileIn } from '../../nodejs/data-directory-owner.ts';
import { firstToExpireIn } from '../../transport/pem-file-watcher.ts';
import { problemOf } from '../../model/problem.ts';

/** Without `brokers`, the machine runs as many as its data directory has. */
export async function examineHost(
  readConfig: (brokers: number) => Promise<BrokerConfig>,
  brokers?: number,
): Promise<Check[]> {
  const where = { name: 'configuration' };
  let config: BrokerConfig;
  try {
    brokers ??= storedBrokerCount((await readConfig(1)).dataDir);
    config = await readConfig(brokers);
  } catch (error) {
    return [
      problem(where, (error as Error).message, 'docs/reference/settings.md lists all settings.'),
    ];
  }
  return [
    ok(where, 'All settings are valid.'),
    ...(await dataDirectory(config)),
    openFiles(config),
    ...(await certificate(config)),
    ...(await certificateOfBroker(config)),
    ...silentClients(config),
    ...suspectValues(config).map(({ consequence, next }) =>
      problem({ name: 'setting-value' }, `${consequence}.`, next),
    ),
    ...memory(config, brokers),
  ];
}

function memory(config: BrokerConfig, brokers: number): Check[] {
  // `memoryOfEach` rounds down, and `memory.bytes` may be exactly the container's limit.
  const shortage = memoryShortageOf(
    config,
    brokers === 1 ? availableMemory() : memoryOfEach(brokers),
  );
  if (shortage === undefined) return [];
  return [
    problem(
      { name: 'memory' },
      `With these settings, ${shortage.consequence}.`,
      `${shortage.next}.`,
    ),
  ];
}

function silentClients(config: BrokerConfig): Check[] {
  const listeners = listenersOfSilentClients(config);
  if (listeners.length === 0) return [];
  const { consequence, next } = SILENT_CLIENTS;
  const finding = `Listeners ${listeners.join(', ')}: ${consequence}.`;
  return [problem({ name: 'client-certificates' }, finding, `${next}.`)];
}

async function dataDirectory({ dataDir, nodeId, seeds }: BrokerConfig): Promise<Check[]> {
  const where = { name: 'data-directory' };
  try {
    if (seeds.length > 0 && !existsSync(join(dataDir, META_PROPERTIES))) {
      if (existsSync(dataDir)) await requireUnformatted(new NodeDisk(), dataDir, [LOCAL_BROKERS]);
      const finding = `${dataDir} is not formatted yet. The broker formats it when it starts.`;
      const next = 'mount its volume, or correct --data or data.dir.';
      // The cluster's id is set after the first start.
      return process.env['FLOTILLA_CLUSTER_ID']
        ? [problem(where, finding, `unless this broker or its disk is new, ${next}`)]
        : [ok(where, `${finding} If a broker has run on this host before, first ${next}`)];
    }
    const foreign = foreignFileIn(dataDir);
    if (foreign !== undefined) throw new Error(foreign);
    const meta = await readMetaProperties(new NodeDisk(), dataDir);
    await access(dataDir, constants.R_OK | constants.W_OK | constants.X_OK);
    const measured = await diskSpace(dataDir);
    const space =
      measured === undefined
        ? []
        : [diskSpaceCheck({ free: measured.available, size: measured.size })];
    if (nodeId !== undefined && nodeId !== meta.nodeId) {
      const finding = `${dataDir} is formatted for broker ${meta.nodeId}, but node.id is ${nodeId}.`;
      return [problem(where, finding, 'correct data.dir or node.id.'), ...space];
    }
    return [ok(where, `${dataDir} belongs to broker ${meta.nodeId}.`), ...space];
  } catch (error) {
    const next =
      "specify the right directory with data.dir or --data, and run this as the broker's user.";
    const { text, next: own } = problemOf(error);
    return [problem(where, text, own ?? next)];
  }
}

/**
 * Checks the limit on open files. Only the hard limit matters, because Node.js raises the soft
 * limit to the hard limit when it starts.
 */
function openFiles({ connectionsMax }: BrokerConfig): Check {
  const where = { name: 'open-files' };
  const report = process.report.getReport() as {
    userLimits?: { open_files?: { hard?: number | string } };
  };
  const hard = report.userLimits?.open_files?.hard;
  const max = typeof hard === 'number' ? hard : Infinity;
  if (max > connectionsMax) return ok(where, `A process here may open ${hard ?? 'enough'} files.`);
  return problem(
    where,
    `A process here may open ${max} files, and connections.max allows ${connectionsMax} clients.`,
    `raise the limit to ${Math.max(65_536, 2 * connectionsMax)} (LimitNOFILE in systemd, --ulimit nofile in Docker, else ulimit -n), or lower connections.max.`,
  );
}

async function certificate({
  sslCertificateLocation: path,
  sslCaLocation: ca,
}: BrokerConfig): Promise<Check[]> {
  if (path === undefined) return [];
  const where = { name: 'certificate' };
  const next = 'replace the configured files with a valid certificate and its key.';
  try {
    const cert = await readTextFile(path);
    const authorities = ca === undefined ? {} : { ca: await readTextFile(ca) };
    return [expiryCheck(firstToExpireIn({ certificate: path, ca }, { cert, ...authorities }))];
  } catch (error) {
    return [
      problem(
        where,
        `${path} is not a usable certificate: ${(error as Error).message.replace(/\.$/, '')}.`,
        next,
      ),
    ];
  }
}

/**
 * Checks that the other brokers will accept the certificate as a broker certificate. Other problems
 * with the files are reported by earlier checks.
 */
async function certificateOfBroker(config: BrokerConfig): Promise<Check[]> {
  const { peerSsl, peerSslNames, sslCertificateLocation: path } = config;
  if (peerSsl === 'off' || path === undefined) return [];
  const where = { name: 'certificate-of-broker' };
  try {
    const certificate = new X509Certificate(await readFile(path));
    const fault = examineBroker(certificate, peerSslNames);
    const next =
      'use a certificate for the host name that the other brokers use to reach this one.';
    if (fault !== undefined) return [problem(where, fault, next)];
    const {
      nodeId,
      voters,
      others = [],
    } = await readMetaProperties(new NodeDisk(), config.dataDir);
    const own = [...voters, ...others].find((broker) => broker.nodeId === nodeId);
    const ports = { http: [config.httpPort], kafka: [] };
    const { host } = endpointOf(config, ports, own?.host ?? config.peerHost);
    // The certificate may name either the broker's current host or the host in meta.properties. But
    // if those are two different IP addresses, the broker has moved, and the certificate must name
    // the current address.
    const hasMoved = own !== undefined && isIP(host) !== 0 && isIP(own.host) !== 0;
    const hosts = own === undefined || hasMoved ? [host] : [host, own.host];
    if (peerSslNames.length > 0 || hosts.some((one) => isFor(certificate, one)))
      return [ok(where, `${path} identifies this broker to the other brokers.`)];
    const finding = `${path} is not valid for ${host}, which the other brokers use to reach this one, so they reject it.`;
    return [
      problem(where, finding, `${next.slice(0, -1)}, or set peer.ssl.names on every broker.`),
    ];
  } catch {
    return [];
  }
}
