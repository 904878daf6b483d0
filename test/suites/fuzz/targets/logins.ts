/** Fuzzes the input that a broker parses before authentication. */
import type { IncomingMessage } from 'node:http';
import type { BrokerApi } from '../../../../src/api/broker-api.ts';
import { FrameTooLong } from '../../../../src/base/frame-assembler.ts';
import { principalOf } from '../../../../src/gateway/access/authenticate-http-request.ts';
import { Session } from '../../../../src/gateway/ws/session.ts';
import type { Authentication } from '../../../../src/model/sasl-authentication-interfaces.ts';
import { BrokerError } from '../../../../src/model/errors.ts';
import { allowedKeysOf, isGranted } from '../../../../src/model/token-permission-restrictions.ts';
import { decodeServerFrame, encodeRequest } from '../../../../src/protocol/client-frame.ts';
import { readGrants } from '../../../../src/security/token-grants.ts';
import { authenticationOf } from '../../../support/known-clients.ts';
import { recordingLogger } from '../../../unit/gateway/broker.ts';
import {
  ManualClock,
  RecordingConnection,
  settle,
} from '../../../unit/gateway/recording-connection.ts';
import { sessionModules } from '../../../unit/gateway/session-modules.ts';
import { Finding } from '../finding.ts';
import { seedOf } from '../seed.ts';
import { accepted, type Target } from '../target.ts';
import { conversations, framesIn } from './sessions.ts';

const VERSIONS = { protocolVersionMin: 1, protocolVersionMax: 1 };
const encoder = new TextEncoder();
const decoder = new TextDecoder();

/** An unauthenticated request must never reach the broker. */
const UNTOUCHED = new Proxy({} as BrokerApi, {
  get: (_, method) => () => {
    throw new Finding('differential', `an unauthenticated client reached ${String(method)}`);
  },
});

export const unauthenticatedWs: Target = {
  name: 'ws-stranger',
  what: 'an unauthenticated connection to the WebSocket listener: none of its requests reaches the broker',
  refusals: [FrameTooLong],
  weight: 3,
  seeds: () => {
    const exchange = { mechanism: 'TWO-STEPS', data: encoder.encode('nobody') };
    const requests = [
      { hello: { ...VERSIONS, token: 'none' } },
      { hello: { ...VERSIONS, willAuthenticate: true } },
      { authenticate: exchange },
      { authenticate: { ...exchange, mechanism: 'OAUTHBEARER' } },
      { describeTopics: { all: true } },
      { subscribe: { topic: 'demo', earliest: {}, creditBytes: 1, creditRecords: 1 } },
    ];
    return conversations(requests.map((one, at) => seedOf(encodeRequest(at + 1, one)[0]!)));
  },
  run: async (input) => {
    const clock = new ManualClock();
    const connection = new RecordingConnection();
    const logger = recordingLogger();
    const authentication = authenticationOf({}, clock);
    const modules = { ...sessionModules(UNTOUCHED, clock, logger), authentication };
    const session = new Session(modules, connection);
    for (const frame of framesIn(input)) connection.deliver(frame);
    await settle();
    await settle();
    const [fault] = logger.errors;
    if (fault !== undefined) throw new Finding('exception', fault.event, fault.fields?.['error']);
    const answers = connection.sent.map((frame) => decodeServerFrame(frame));
    const [close] = connection.closes;
    session.stop();
    const names = answers.map(({ response, error }) => error?.name ?? response);
    return accepted(`${names.slice(0, 3).join(' ')} ${close?.code}`);
  },
};

/** The input is the Authorization, Cookie and Origin headers, one per line. */
export const loginHeaders: Target = {
  name: 'login-headers',
  what: 'the Authorization header and cookie of a request: they yield one token or password, or are rejected; cross-origin cookies are never used',
  refusals: [BrokerError],
  weight: 6,
  seeds: () =>
    [
      'Bearer abc.def-1~+/==',
      'Basic YWxpY2U6c2VjcmV0',
      '\na=b; __Host-flotilla=abc; c=d\nhttps://console.example',
      '\n__Host-flotilla=abc\nhttps://foreign.example',
      'bearer  x\n__Host-flotilla=\u0001\n',
    ].map((text) => seedOf(encoder.encode(text))),
  run: async (input) => {
    const [authorization, cookie = '', origin] = decoder.decode(input).split('\n');
    let shown = '';
    const authentication: Authentication = {
      mechanisms: () => [],
      begin: (mechanism) => ({
        answer: async (message) => {
          shown = `${mechanism} ${decoder.decode(message)}`;
          return { reply: new Uint8Array() };
        },
      }),
    };
    const policy = {
      host: '127.0.0.1',
      listener: 'WEB',
      isEncrypted: true,
      authentication,
      allowedOrigins: ['https://console.example', '*'],
    };
    const headers = {
      cookie,
      host: '127.0.0.1:8081',
      ...(authorization ? { authorization } : {}),
      ...(origin ? { origin } : {}),
    };
    const request = { headers, socket: { remoteAddress: '::1' } } as unknown as IncomingMessage;
    await principalOf(request, policy).catch((error: unknown) => {
      if (shown === '' || !(error instanceof BrokerError)) throw error;
    });
    const fields = shown.split('\u0001').map((field) => field.replace(/[\w.~+/=-]+$/, ''));
    const isBearer = fields.join('|') === 'OAUTHBEARER n,,|auth=Bearer ||';
    if (shown.startsWith('OAUTHBEARER') && !isBearer) {
      throw new Finding('differential', `a token was parsed as ${JSON.stringify(shown)}`);
    }
    if (shown !== '' && !authorization && origin === 'https://foreign.example') {
      throw new Finding('differential', 'the cookie of a cross-origin request was used');
    }
    return accepted(shown.slice(0, 5));
  },
};

/** Fuzzes the JSON in a token's `flotilla_grants` claim. */
export const tokenGrants: Target = {
  name: 'token-grants',
  what: 'the flotilla_grants claim of a token: it yields grants with known fields, or is rejected',
  refusals: [BrokerError],
  weight: 6,
  seeds: () =>
    [
      '[{"operations":["read","write"],"topic":"orders","keyPrefix":"customer-17/"}]',
      '[{"operations":["all"],"group":"app-*","bytesPerSecond":1000},{"operations":[]}]',
      JSON.stringify(JSON.stringify(['{"operations":["read"]}'])),
    ].map((text) => seedOf(encoder.encode(text))),
  run: (input) => {
    const grants = grantsIn(decoder.decode(input));
    const target = { kind: 'topic', name: 'orders' } as const;
    const mayRead = isGranted(grants, 'read', target);
    if (!mayRead && isGranted(grants, 'all', target)) {
      throw new Finding('differential', 'all operations are granted, but reading is not');
    }
    return accepted(`${mayRead} ${allowedKeysOf(grants, 'read', 'orders')?.prefixes.length}`);
  },
};

/**
 * Parses the grants, and replaces every parse error with one fixed error. The original error
 * messages quote the input, so the fuzzer would count each message as a new outcome.
 */
function grantsIn(text: string): ReturnType<typeof readGrants> {
  try {
    return readGrants(JSON.parse(text));
  } catch (error) {
    if (!(error instanceof BrokerError) && !(error instanceof SyntaxError)) throw error;
    throw new BrokerError('SASL_AUTHENTICATION_FAILED');
  }
}
