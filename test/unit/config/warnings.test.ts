// Goal: an operator is warned that clients without a certificate have few permissions, unless the
// settings show that this is intended.
import { expect, it } from 'vitest';
import { resolveBrokerConfig } from '../../../src/config/broker-config.ts';
import { listenersOfSilentClients } from '../../../src/config/warnings.ts';

const FILES = { 'ssl.certificate.location': 'b.pem', 'ssl.key.location': 'b.key' };
const ASKS = { ...FILES, 'ssl.ca.location': 'ca.pem', 'ssl.client.auth': 'requested' };
const LISTENER = { ...ASKS, listeners: 'SSL://localhost:9092' };

it.each([
  [LISTENER, ['SSL']],
  [{ ...LISTENER, 'ssl.client.auth': 'required' }, []],
  [{ ...LISTENER, 'anonymous.access': 'acl' }, []],
  [{ ...LISTENER, 'super.users': 'User:admin;User:ANONYMOUS' }, []],
  [{ ...ASKS, listeners: 'SASL_SSL://localhost:9092' }, []],
])(
  'a listener with optional client certificates causes a warning unless the settings show that anonymous clients are intended (settings: %j)',
  (settings, listeners) => {
    const config = resolveBrokerConfig([{ origin: 'broker.yaml', settings }]);
    expect(listenersOfSilentClients(config)).toEqual(listeners);
  },
);
