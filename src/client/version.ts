/** The version in package.json, which a bundled client cannot read. A test keeps the two equal. */
export const CLIENT_VERSION = '0.14.0';
