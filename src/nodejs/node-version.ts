/**
 * The same as `engines` in package.json, about which npm only warns. Earlier releases of Node 26
 * return part of a zstd batch without an error.
 */
export const NODE_OLDEST = '26.15';

/** Returns why brokers and commands cannot run on this version of Node, or undefined if they can. */
export function unsupportedNode(versions: NodeJS.Dict<string>): string | undefined {
  const { node = '', bun, deno } = versions;
  // These report the version of Node that they imitate.
  if (bun !== undefined || deno !== undefined) return undefined;
  if (node.localeCompare(NODE_OLDEST, 'en', { numeric: true }) >= 0) return undefined;
  return `Flotilla needs Node.js ${NODE_OLDEST} or later, and this is ${node}.`;
}
