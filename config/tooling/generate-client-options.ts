// Writes the option tables in the manual from the client's types:
//   npx tsx config/tooling/generate-client-options.ts
import { readFileSync, writeFileSync } from 'node:fs';
import { PAGES, withOptions } from './client-options.ts';

for (const page of PAGES) writeFileSync(page, withOptions(readFileSync(page, 'utf8')));
