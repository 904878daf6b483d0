/** The 32-bit hash FNV-1a. It can be extended one byte at a time, and anyone can find collisions. */
export const FNV_BASIS = 0x811c_9dc5 | 0;
const FNV_PRIME = 0x0100_0193;

export function extend(hash: number, byte: number): number {
  return Math.imul(hash ^ byte, FNV_PRIME);
}
