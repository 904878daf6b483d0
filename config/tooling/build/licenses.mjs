import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** The packages that a bundle's input files belong to, as `{ id, license }`. An ID has the form `name@version`. */
export function bundledPackages(inputs) {
  const directories = new Set(
    // Test builds of our own modules are below node_modules/.cache.
    inputs.flatMap(
      (input) =>
        /^.*node_modules\/(?:@[^/]+\/)?[^./][^/]*\//.exec(input.replaceAll('\\', '/')) ?? [],
    ),
  );
  return [...directories].map(describePackage).toSorted((a, b) => (a.id < b.id ? -1 : 1));
}

/** The text of a LICENSES file. The terms of the bundled packages require us to ship it. */
export function licensesOf(packages) {
  return packages.map(({ id, license }) => `${id}\n\n${license}\n`).join('\n');
}

function describePackage(directory) {
  const read = (name) => readFileSync(join(directory, name), 'utf8');
  const { name, version, license } = JSON.parse(read('package.json'));
  const file = readdirSync(directory).find((one) => /^licen[cs]e/i.test(one));
  return { id: `${name}@${version}`, license: file ? read(file) : `Licensed under ${license}.\n` };
}
