/**
 * Returns a stub for `MetadataImage.entriesVersion`. Each stub reports a different version, so code
 * that caches by version treats the metadata entries as changed.
 */
export function newVersion(): () => object {
  const version = {};
  return () => version;
}
