// Goal: every list that a client can send has a case in e2e/cluster/long-lists, and every Kafka API
// can refuse one that is too long.
// Method: compares the cases with the registries, and encodes a refusal for each Kafka case.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import * as operations from '../../../src/broker/admin-operation-registry.ts';
import { readOperation } from '../../../src/broker/admin-operations/dispatch.ts';
import { refusalResponse } from '../../../src/gateway/kafka/refusal-response.ts';
import { decodeClientFrame } from '../../../src/protocol/client-frame.ts';
import type { Api } from '../../../src/protocol/kafka/api-definition.ts';
import { API_NAMES, APIS } from '../../../src/protocol/kafka/api-registry.ts';
import { decodeResponse, encodeResponse } from '../../../src/protocol/kafka/frames.ts';
import { HTTP_CASES, KAFKA_CASES, OPAQUE_FIELDS, SOCKET_CASES } from '../../support/long-lists.ts';
import { ROOT } from '../../tidy/sources.ts';

const THREE = { count: 3, names: 'missing', topicId: 'AAAAAAAAAAAAAAAAAAAAAQ' } as const;

test('a Kafka API has cases exactly if its request has a list', () => {
  const withList = API_NAMES.filter((name) =>
    JSON.stringify(APIS[name].request.fields).includes('"list"'),
  );
  expect([...new Set(KAFKA_CASES.map(({ name }) => name))]).toEqual(withList);
});

test.for(KAFKA_CASES)('$title can be refused', ({ name, version, body }) => {
  const { response }: Api = APIS[name];
  const draft = refusalResponse(response.fields, body(THREE), { errorCode: 42, errorMessage: '' });
  const frame = Buffer.concat(encodeResponse({ name, version, correlationId: 1 }, draft as never));
  const codes = JSON.stringify(decodeResponse(name, version, frame.subarray(4)).body).match(
    /(?<="(partitionE|e)rrorCode":)\d+/g,
  );
  expect(codes).toContain('42');
});

test('the WebSocket cases look into every field that carries a message', () => {
  // A new bytes field goes here if it is plain data, and otherwise into EMBEDDED.
  expect([...new Set(OPAQUE_FIELDS)].sort().join(' ')).toBe(
    'assignment call data directoryId key keyPrefix metadata records salt serverKey storedKey topicId value',
  );
});

test('the admin operations that take a list are reached by a case', () => {
  const reached = SOCKET_CASES.flatMap(({ frame }) => {
    const { administer } = decodeClientFrame(frame({ ...THREE, count: 1 }));
    try {
      return administer?.length ? [readOperation(administer).operation] : [];
    } catch {
      return [];
    }
  });
  const others = Object.values(operations).filter((one) => !reached.includes(one as never));
  // A new operation goes here only if its request has no list.
  expect(others.map(({ name }) => name).sort()).toEqual(
    `broker-disk broker-settings delete-for-undo describe-deleted-topic explain-access
    finalize-upgrade finish-restore group-configs group-history import-records list-acls
    list-brokers list-configured-groups list-lags list-loads list-moves list-quotas list-scheduled
    list-users mark-access-restore open-transactions partition-history raft-group repair-archive
    reset-archive reset-bucket set-broker-state`.split(/\s+/),
  );
});

test('every HTTP operation with a body or a list in its parameters has a case', () => {
  const single = [
    ...['topic', 'name', 'broker', 'partition', 'group', 'id', 'subject', 'summary', 'at'],
  ];
  interface Operation {
    readonly parameters?: readonly { readonly name?: string; readonly $ref?: string }[];
    readonly requestBody?: unknown;
  }
  const { paths } = JSON.parse(readFileSync(`${ROOT}src/gateway/http/openapi.json`, 'utf8')) as {
    paths: Record<string, Record<string, Operation>>;
  };
  const needed = Object.entries(paths).flatMap(([path, methods]) =>
    Object.entries(methods)
      .filter(
        ([, { parameters = [], requestBody }]) =>
          requestBody || parameters.some(({ name = '' }) => !single.includes(name)),
      )
      .map(([method]) => `${method} ${path}`),
  );
  expect(new Set(HTTP_CASES.map(({ operation }) => operation))).toEqual(new Set(needed));
});
