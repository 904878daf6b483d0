// Goal: the registry of Kafka APIs is complete, and docs/reference/kafka-api.md matches it.
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { visibleNames } from '../../../../config/tooling/protocol/visible-names.mjs';
import { SERVED } from '../../../../src/gateway/kafka/handle-request.ts';
import { kafkaApiDoc } from '../../../../src/protocol/kafka/generate-api-reference.ts';
import { API_NAMES, apiNameOf, APIS } from '../../../../src/protocol/kafka/api-registry.ts';

const ROOT = new URL('../../../../', import.meta.url);

describe('the registry of Kafka APIs', () => {
  it('lists one API for each file in src/protocol/kafka/apis, can be looked up by name and by API key, and is sorted by API key', () => {
    const files = visibleNames(new URL('src/protocol/kafka/apis/', ROOT));
    const kebab = (name: string): string => name.replaceAll(/(?<!^)[A-Z]/g, '-$&').toLowerCase();
    expect(API_NAMES.map((name) => `${kebab(name)}.ts`).sort()).toEqual(files.sort());
    for (const name of API_NAMES) {
      expect(APIS[name].name).toBe(name);
      expect(apiNameOf(APIS[name].key)).toBe(name);
    }
    const keys = API_NAMES.map((name) => APIS[name].key);
    expect(keys).toEqual(keys.toSorted((a, b) => a - b));
  });

  it('advertises only versions that it decodes, except for old versions of Produce', () => {
    for (const name of API_NAMES) {
      const { min, max } = APIS[name].announced;
      expect(max).toBeLessThanOrEqual(APIS[name].versions.max);
      expect([name, min]).toEqual([name, name === 'Produce' ? 0 : APIS[name].versions.min]);
    }
  });

  it('advertises the versions that librdkafka and kafka-python require', () => {
    const covers = (name: keyof typeof APIS, version: number): boolean =>
      APIS[name].announced.min <= version && APIS[name].announced.max >= version;
    // These versions come from two clients. librdkafka 2.0.2 checks for certain versions before it
    // enables a feature. kafka-python 2.0.2 sends certain versions without checking that the broker
    // supports them.
    const needed = {
      ApiVersions: [0, 3],
      Metadata: [0, 1, 4],
      Produce: [0, 3, 7],
      Fetch: [4, 10, 11],
      FindCoordinator: [0],
      OffsetCommit: [2],
      OffsetFetch: [1],
      JoinGroup: [0, 2, 5],
      SyncGroup: [0, 1],
      Heartbeat: [0, 1],
      LeaveGroup: [0, 1],
      ListOffsets: [1],
      InitProducerId: [0],
    } as const;
    for (const [name, versions] of Object.entries(needed)) {
      for (const version of versions) {
        expect([name, version, covers(name as keyof typeof APIS, version)]).toEqual([
          name,
          version,
          true,
        ]);
      }
    }
  });
});

it('docs/reference/kafka-api.md is up to date', () => {
  const stale = 'run: npm run docs';
  expect(readFileSync(new URL('docs/reference/kafka-api.md', ROOT), 'utf8'), stale).toBe(
    kafkaApiDoc(SERVED),
  );
});
