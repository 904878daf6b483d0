import { readFileSync } from 'node:fs';

export const manifest = JSON.parse(
  readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'),
);

/** The packages that npm installs. They stay outside the bundles, so that users can audit and patch them. */
export const DEPENDENCIES = Object.keys(manifest.dependencies);

/** Native compression libraries, which the application installs if it wants them. */
export const CODECS = ['snappy', 'lz4-napi'];

/** The optional peer for IAM roles, which only brokers and commands load. */
export const AWS_CREDENTIALS = '@aws-sdk/credential-provider-node';

/** True if `specifier` names one of `packages`, or a file in one. */
export function isIn(packages, specifier) {
  return packages.some((name) => specifier === name || specifier.startsWith(`${name}/`));
}
