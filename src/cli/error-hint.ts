/**
 * Separates the suggested fix from a broker's error message, as in `There is no topic "x"; create
 * it with: npx flotilla topic create x`. The fix is printed on its own line without a trailing
 * period, so that it can be copied.
 */
export function splitStep(message: string): { sentence: string; next: string | undefined } {
  const match = /^(.+?)[;.] ([^;]*npx flotilla .+?)(?:(?<=[^.])\.)?$/s.exec(message);
  return match === null
    ? { sentence: message, next: undefined }
    : { sentence: `${match[1]}.`, next: match[2] };
}
