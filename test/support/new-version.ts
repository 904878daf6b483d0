/** Stands in for `entriesVersion` of a metadata image whose entries have just changed. */
export function newVersion(): () => object {
  const version = {};
  return () => version;
}
