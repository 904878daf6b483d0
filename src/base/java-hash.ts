/** The absolute value of Java's `String.hashCode`, with which Kafka assigns ids to coordinators. */
export function javaHash(text: string): number {
  let hash = 0;
  for (let at = 0; at < text.length; at += 1) {
    hash = (Math.imul(31, hash) + text.charCodeAt(at)) | 0;
  }
  // Kafka treats the hash -2^31 as 0, because its absolute value does not fit in a Java int.
  return hash === -0x8000_0000 ? 0 : Math.abs(hash);
}
