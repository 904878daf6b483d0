import {
  APIS,
  type ApiName,
  type RequestDraft,
} from '../../../../src/protocol/kafka/api-registry.ts';
import type { Side } from '../side.ts';

/**
 * Functions that build a request, keyed by the title of the test case. Each function receives the
 * API version and can put it into resource names, so that requests of different versions do not use
 * the same topic or group.
 */
type Cases<Name extends ApiName> = Readonly<
  Record<string, (version: number) => RequestDraft<Name>>
>;

/** Sends each request in `cases` with the lowest and the highest supported version of the API. */
export async function inVersions<Name extends ApiName>(
  side: Side,
  api: Name,
  cases: Cases<Name>,
): Promise<void> {
  const { min, max } = APIS[api].versions;
  for (const [title, draftOf] of Object.entries(cases)) {
    for (const version of new Set([min, max])) {
      await side.ask(title, api, version, draftOf(version));
    }
  }
}
