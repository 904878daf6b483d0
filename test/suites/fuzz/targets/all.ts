/** All fuzz targets, in the order of the results table. */
import type { Target } from '../target.ts';
import { batch, marker } from './batch.ts';
import { clusterRequest } from './cluster-requests.ts';
import { codecGzip, codecLz4, codecSnappy, codecZstd } from './codecs.ts';
import { clientFrame, serverFrame } from './gateway-frames.ts';
import { messageColumns, messageFilter, messageJson } from './console.ts';
import { forwardRequest, forwardResponse } from './forwarded.ts';
import { hardState, indexFiles, logFiles, metaProperties, startsFile } from './files.ts';
import { formationRequest, formationResponse } from './formation.ts';
import { historyFile } from './history.ts';
import { httpEvent, httpRecords, httpReadQuery, streamRequest } from './http-data.ts';
import { jsonFrames, jsonUrl } from './json-socket.ts';
import { journalFile } from './journal.ts';
import { kafkaRequest, kafkaResponse } from './kafka-codec.ts';
import { kafkaSession, wsSession } from './sessions.ts';
import { loginHeaders, tokenGrants, unauthenticatedWs } from './logins.ts';
import { unauthenticatedKafka, saslMessages } from './sasl.ts';
import { logRecovery, peersFile } from './log.ts';
import { schemaText, schemaValue } from './schema-values.ts';
import { shareRequest, shareResponse, shareSnapshot, shareState } from './shares.ts';
import { peerFrame, peerHello } from './peer.ts';
import {
  groupRequest,
  groupResponse,
  memberAssignment,
  memberMetadata,
  metadataRecord,
  metadataRequest,
  metadataResponse,
  metadataSnapshot,
  offsetsRecord,
  offsetsSnapshot,
  producerTable,
} from './state-records.ts';
import {
  commandArguments,
  environmentConfig,
  httpPath,
  originHeaders,
  topicConfig,
  yamlConfig,
} from './text.ts';
import {
  transactionMarker,
  transactionRequest,
  transactionResponse,
  transactionSnapshot,
} from './transactions.ts';
import { ARCHIVE_TARGETS } from './archive.ts';
import { STREAM_TARGETS } from './streams.ts';

export const TARGETS: readonly Target[] = [
  kafkaRequest,
  kafkaResponse,
  kafkaSession,
  batch,
  marker,
  clientFrame,
  serverFrame,
  wsSession,
  saslMessages,
  unauthenticatedKafka,
  unauthenticatedWs,
  clusterRequest,
  groupRequest,
  groupResponse,
  memberMetadata,
  memberAssignment,
  peerHello,
  peerFrame,
  formationRequest,
  formationResponse,
  forwardRequest,
  forwardResponse,
  metadataRequest,
  metadataResponse,
  metadataRecord,
  metadataSnapshot,
  offsetsRecord,
  offsetsSnapshot,
  producerTable,
  transactionRequest,
  transactionResponse,
  transactionSnapshot,
  transactionMarker,
  shareRequest,
  shareResponse,
  shareState,
  shareSnapshot,
  logFiles,
  indexFiles,
  journalFile,
  hardState,
  metaProperties,
  startsFile,
  historyFile,
  logRecovery,
  peersFile,
  codecGzip,
  codecSnappy,
  codecLz4,
  codecZstd,
  yamlConfig,
  environmentConfig,
  topicConfig,
  commandArguments,
  httpPath,
  httpRecords,
  jsonFrames,
  jsonUrl,
  httpReadQuery,
  httpEvent,
  streamRequest,
  originHeaders,
  loginHeaders,
  tokenGrants,
  messageFilter,
  messageColumns,
  messageJson,
  schemaValue,
  schemaText,
  ...ARCHIVE_TARGETS,
  ...STREAM_TARGETS,
];
