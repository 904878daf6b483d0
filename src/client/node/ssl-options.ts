/** The keys of `ssl`. All of them are passed to `ws`, which passes them on to `tls.connect`. */
import { knownOptions, PLAIN } from '../../model/option-checker.ts';
import type { TLSOptions } from '../types/tls.ts';

const SECURE_CONTEXT = `allowPartialTrustChain certificateCompression ciphers clientCertEngine crl
  dhparam ecdhCurve honorCipherOrder maxVersion minVersion pfx privateKeyEngine privateKeyIdentifier
  secureOptions secureProtocol sessionIdContext sessionTimeout sigalgs ticketKeys`;
const TLS_SOCKET = `ALPNCallback ALPNProtocols SNICallback checkServerIdentity enableTrace minDHSize
  pskCallback requestCert requestOCSP secureContext session socket`;
const TCP_SOCKET = `allowHalfOpen autoSelectFamily autoSelectFamilyAttemptTimeout blockList family
  highWaterMark hints host keepAlive keepAliveInitialDelay localAddress localPort lookup noDelay
  onread path port signal timeout`;
const HTTP_REQUEST = 'agent auth createConnection headers origin';

export const SSL = knownOptions<TLSOptions>(
  'ssl',
  {
    ca: PLAIN,
    cert: PLAIN,
    key: PLAIN,
    passphrase: PLAIN,
    rejectUnauthorized: PLAIN,
    servername: PLAIN,
  },
  { ignored: [SECURE_CONTEXT, TLS_SOCKET, TCP_SOCKET, HTTP_REQUEST].join(' ').split(/\s+/) },
);
