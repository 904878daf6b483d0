import { defineApi } from '../api.ts';
import { int16, list, string } from '../schema.ts';

/**
 * After version 0, the SASL messages follow as raw frames. After version 1, they are wrapped in
 * SaslAuthenticate.
 */
export const saslHandshake = defineApi({
  key: 17,
  name: 'SaslHandshake',
  versions: '0-1',
  request: {
    mechanism: string(),
  },
  response: {
    errorCode: int16(),
    mechanisms: list(string()),
  },
});
