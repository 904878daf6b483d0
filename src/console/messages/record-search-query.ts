import type { Filter } from './filter/parsed-filter-types.ts';
import type { Position } from './parse-start-position.ts';

/** The search query of the console page that shows a topic's records. */
export interface Search {
  readonly filter: Filter;
  readonly position: Position;
  readonly partitions: readonly number[];
  /** Names the partitions that the search leaves out, because they have no leader. */
  readonly missing: string | undefined;
}
