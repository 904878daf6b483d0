/** The WebSocket close codes that the gateway uses (docs/reference/websocket-protocol.md). */
export const CLOSE = {
  normal: 1000,
  goingAway: 1001,
  protocolError: 1002,
  textFrame: 1003,
  policy: 1008,
  tooBig: 1009,
  serverError: 1011,
  tryAgainLater: 1013,
  /** Codes from 4000 on are free for applications. This one resembles HTTP's 401. */
  loginExpired: 4401,
} as const;
