// Writes the tables of options in the manual from the types of the client:
//   npx tsx config/tooling/generate-client-options.ts
import { readFileSync, writeFileSync } from 'node:fs';
import { PAGES, withOptions } from './client-options.ts';

for (const page of PAGES) writeFileSync(page, withOptions(readFileSync(page, 'utf8')));
