// Writes docs/reference/errors.md from the table of errors:
//   npx tsx config/tooling/generate-error-doc.ts
import { writeFileSync } from 'node:fs';
import { errorDoc } from '../../src/model/generate-error-docs.ts';

writeFileSync(new URL('../../docs/reference/errors.md', import.meta.url), errorDoc());
