import { CONDITIONS, type Condition } from './conditions.ts';
import { LOADS, type Load } from './loads.ts';

export interface Cell {
  readonly name: string;
  readonly load: Load;
  readonly condition: Condition;
}

export const CELLS: readonly Cell[] = Object.entries(LOADS).flatMap(([loadName, load]) =>
  Object.entries(CONDITIONS)
    .filter(([name]) => load.under?.test(name) ?? true)
    .filter(([, { loads }]) => loads?.test(loadName) ?? true)
    .map(([name, condition]) => ({ name: `${loadName}; ${name}`, load, condition })),
);
