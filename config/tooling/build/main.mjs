// `npm run build`
import { bundleAll } from './bundle-all.mjs';

await bundleAll('dist');
