import { shellWord } from '../base/shell-quoting.ts';
import type { NodeId } from './ids.ts';

/**
 * The only wording with which a message may advise getting rid of a broker's data. By the time that
 * someone follows the advice, the path may hold the broker's replacement, other local brokers or the
 * last copy of a partition. The command checks that, and `rm` does not.
 *
 * Returns a clause without a capital or a period. `nodeId` is undefined only for a damaged
 * directory, which the command accepts without an id.
 */
export function discardAdvice(nodeId: NodeId | undefined, directory?: string): string {
  const id = nodeId === undefined ? '' : ` ${nodeId}`;
  const [where, data] =
    directory === undefined ? [' on its host', 'DIR'] : ['', shellWord(directory)];
  return `discard its data${where} with "npx flotilla broker discard${id} --data ${data}"`;
}
