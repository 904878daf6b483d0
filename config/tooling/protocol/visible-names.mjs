import { readdirSync } from 'node:fs';

/** Lists a directory without dot files, such as the `.DS_Store` that the Finder leaves behind. */
export function visibleNames(directory) {
  return readdirSync(directory).filter((name) => !name.startsWith('.'));
}
