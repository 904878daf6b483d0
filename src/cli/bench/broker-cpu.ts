import { get as getPlain } from 'node:http';
import { get as getOverTls, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';
import { tlsOptions } from '../connect/tls.ts';

const TIMEOUT_MS = 2000;

/**
 * Total CPU time of all brokers in microseconds, read from /metrics. Undefined if any broker does
 * not report it. CPU time per batch is the figure least affected by a busy disk or machine.
 */
export async function brokerCpuMicros(
  webSocketUrls: Iterable<string>,
): Promise<number | undefined> {
  const readings = await Promise.all(Array.from(webSocketUrls, readCpuSeconds));
  let seconds = 0;
  for (const reading of readings) {
    if (reading === undefined) return undefined;
    seconds += reading;
  }
  return seconds * 1e6;
}

async function readCpuSeconds(webSocketUrl: string): Promise<number | undefined> {
  try {
    const metrics = await read(new URL(`${webSocketUrl.replace(/^ws/, 'http')}/metrics`));
    const found = /^process_cpu_seconds_total (\S+)/m.exec(metrics);
    return found === null ? undefined : Number(found[1]);
  } catch {
    return undefined;
  }
}

/**
 * Sends a GET request and returns the response body. It does not use `fetch`, because `fetch` has
 * no option for TLS certificates.
 */
function read(url: URL): Promise<string> {
  const get = url.protocol === 'https:' ? getOverTls : getPlain;
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(TIMEOUT_MS);
    get(url, { ...tlsOptions([url.href]), signal } as RequestOptions, (response) => {
      text(response).then(resolve, reject);
    }).once('error', reject);
  });
}
