/**
 * An empty broker replaces the broker that had its address (replace-wiped-broker.ts). That cannot be
 * undone, so it is not admitted while the old data is probably just somewhere else.
 */
import type { BrokerRegistration } from '../../metadata/entities.ts';
import { unfencedBrokers } from '../../metadata/fenced-brokers.ts';
import { placeDifference } from '../../model/data-place.ts';
import { sendRequest } from './formation-rpc.ts';
import type { MemberParts } from './required-broker-components.ts';
import { discardAdvice } from '../../model/discard-advice.ts';

/** Throws an error that names both places and the ways out. */
export async function requireSamePlace(
  joining: BrokerRegistration,
  parts: MemberParts,
): Promise<void> {
  const candidates = unfencedBrokers(parts.metadata.storedImage).filter(
    (old) => old.peerPort === joining.peerPort && old.directoryId !== joining.directoryId,
  );
  const objections = await Promise.all(candidates.map((old) => objectionOf(old, joining, parts)));
  const objection = objections.find((one) => one !== undefined);
  if (objection !== undefined) throw new Error(objection);
}

async function objectionOf(
  old: BrokerRegistration,
  joining: BrokerRegistration,
  { clock, network }: MemberParts,
): Promise<string | undefined> {
  const difference = placeDifference(old, joining.place);
  const hasSameName = old.host === joining.host;
  if (!hasSameName && difference === undefined) return undefined;
  // A host can have two names, and a copied configuration has the name of another host.
  const response = await sendRequest(
    { host: old.host, port: old.peerPort },
    { kind: 'status', seedHost: old.host },
    { clock, network, signal: new AbortController().signal },
  );
  if (response.kind !== 'empty' || response.directoryId !== joining.directoryId) {
    if (!hasSameName) return undefined;
    return `${old.host}:${old.peerPort} is the address of broker ${old.nodeId}, and does not reach this process; if this is another host, give it its own advertised.host, and otherwise check DNS and the firewall`;
  }
  if (difference === undefined) return undefined;
  return `${difference}. If broker ${old.nodeId} is damaged and cannot start there, first ${discardAdvice(old.nodeId, old.place?.path)}. Only if that place is lost for good, stop this broker, use "npx flotilla broker join --join URL" in place of "broker start" and then run: npx flotilla broker replace ${old.nodeId} NEW_ID`;
}
