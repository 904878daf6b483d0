import { readFileSync } from 'node:fs';

export const manifest = JSON.parse(
  readFileSync(new URL('../../package.json', import.meta.url), 'utf8'),
);

/** Packages that stay outside the bundles, because npm or the application installs them. */
export const INSTALLED = Object.keys({
  ...manifest.dependencies,
  ...manifest.optionalDependencies,
  // `ws` uses it if it is present.
  'utf-8-validate': true,
});

/** Native compression libraries, which the application installs if it wants them. */
export const CODECS = ['snappy', 'lz4-napi', '@toondepauw/node-zstd'];

/** The optional peer for IAM roles, which only brokers and commands load. */
export const AWS_CREDENTIALS = '@aws-sdk/credential-provider-node';

/** True if `specifier` names one of `packages`, or a file in one. */
export function isIn(packages, specifier) {
  return packages.some((name) => specifier === name || specifier.startsWith(`${name}/`));
}
