// An `import` of `node:http` reads all its exports. Its `WebSocket` then loads undici, which brokers
// do not use, and which costs them time at the start and memory.
export const { createServer, STATUS_CODES } = process.getBuiltinModule('node:http');
