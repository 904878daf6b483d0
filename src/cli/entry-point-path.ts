import { fileURLToPath } from 'node:url';

/**
 * The path of the CLI's entry point, which is next to this file in the sources and in the bundle
 * (config/tooling/build/bundle-command.mjs).
 */
export function mainPath(): string {
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js';
  return fileURLToPath(new URL(`main.${extension}`, import.meta.url));
}
