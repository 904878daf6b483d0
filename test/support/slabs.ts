import { SlabPool } from '../../src/storage/memory/slab-pool.ts';

/** A pool whose slabs hold only a few test batches, and are overwritten when they are released. */
export function testPool(slabBytes = 1024, slabsMax = 64): SlabPool {
  return new SlabPool({ slabBytes, bytesMax: slabBytes * slabsMax, overwritesReleased: true });
}
