// The last step of `npm run build`, after tsc.
import { bundleAll } from './bundle-all.mjs';

await bundleAll('dist');
