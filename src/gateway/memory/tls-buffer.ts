import type { ResponseMemory } from './response-memory.ts';

/** Counts the buffer that Node keeps for a TLS socket, which is as large as its largest write. */
export class TlsBuffer {
  bytes = 0;
  private readonly memory: Pick<ResponseMemory, 'tlsBytes'>;
  private isFreed = false;

  constructor(memory: Pick<ResponseMemory, 'tlsBytes'>) {
    this.memory = memory;
  }

  growTo(bytes: number): void {
    if (bytes <= this.bytes || this.isFreed) return;
    this.memory.tlsBytes += bytes - this.bytes;
    this.bytes = bytes;
  }

  free(): void {
    this.memory.tlsBytes -= this.bytes;
    this.bytes = 0;
    this.isFreed = true;
  }
}
